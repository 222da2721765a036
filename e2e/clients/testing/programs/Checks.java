// SPDX-License-Identifier: Apache-2.0
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.List;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

/** Uses the parts of the generated client that depend on how the document describes them, and prints the results. */
public class Checks {
  public static void main(String[] args) throws Exception {
    ApiClient client = new ApiClient();
    client.setBasePath(System.getenv("SHORTLINK_API"));
    client.setBearerToken(System.getenv("SHORTLINK_TOKEN"));
    LinksApi links = new LinksApi(client);

    NewLinks batch = new NewLinks();
    for (String url : List.of("https://example.com/100%?a={{ad.name}}&b=*|ID|*", "not a URL"))
      batch.addLinksItem(new NewLink().url(url).creatorId("java"));
    for (BatchResult result : links.createLinks(batch, null, null, null).getResults())
      System.out.println(JsonParser.parseString(result.toJson()).getAsJsonObject().get("status"));
    Link link = links.listLinks("java", null, null, null).getLinks().get(0);
    System.out.println(link.getUrl());

    try {
      links.getLink("missing", null);
    } catch (ApiException error) {
      System.out.println(Problem.fromJson(error.getResponseBody()).getStatus());
    }

    NewWebhook webhook = new NewWebhook().url(System.getenv("RECEIVER"));
    System.out.println(new WebhooksApi(client).createWebhook(webhook, null).getUrl());
    NewApiKey key = new NewApiKey().name("java").role(NewApiKey.RoleEnum.VIEWER);
    System.out.println(new AccessApi(client).createApiKey(key, null).getRole());
    System.out.println(new ClusterApi(client).getCluster().getNodes().size());

    JsonObject later = JsonParser.parseString(link.toJson()).getAsJsonObject();
    // The client omits null, which every response has here.
    later.addProperty("expiresAt", (String) null);
    later.addProperty("targetStatus", "archived");
    later.addProperty("fieldOfALaterRelease", 1);
    later.addProperty("revision", 1L << 40);
    link = Link.fromJson(later.toString());
    System.out.println(link.getTargetStatus() + " " + link.getRevision());
  }
}
