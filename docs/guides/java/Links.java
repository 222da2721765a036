// SPDX-License-Identifier: Apache-2.0
import java.util.List;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.LinksApi;
import org.openapitools.client.model.Link;
import org.openapitools.client.model.LinkChanges;
import org.openapitools.client.model.NewLink;

/** Creates, edits and finds a link. */
public class Links {
  public static void main(String[] args) throws ApiException {
    ApiClient client = new ApiClient();
    client.setBasePath(System.getenv().getOrDefault("SHORTLINK_API", "http://127.0.0.1:7500"));
    client.setBearerToken(System.getenv("SHORTLINK_TOKEN"));
    LinksApi links = new LinksApi(client);

    NewLink invoice = new NewLink().url("https://example.com/invoices/17").externalId("invoice-17").tags(List.of("due"));
    Link link = links.createLink(invoice, null, null, null);
    links.updateLink(link.getCode(), new LinkChanges().title("Invoice 17"), null, null, null, null);

    link = links.findLink("invoice-17", null);
    System.out.println(link.getTitle() + " " + link.getTags());
  }
}
