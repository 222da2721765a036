// SPDX-License-Identifier: Apache-2.0

// Creates, edits and lists links, and prints the clicks of one. Usage: links CODE
package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"example/shortlink"
)

func main() {
	authorize := func(_ context.Context, request *http.Request) error {
		request.Header.Set("Authorization", "Bearer "+cmp.Or(os.Getenv("SHORTLINK_TOKEN"), "none"))
		return nil
	}
	client := must(shortlink.NewClientWithResponses(
		cmp.Or(os.Getenv("SHORTLINK_API"), "http://127.0.0.1:7500"),
		shortlink.WithRequestEditorFn(authorize),
		shortlink.WithHTTPClient(&retryClient{http.Client{Timeout: 15 * time.Second}}),
	))
	ctx := context.Background()
	link := createAndEdit(ctx, client)
	createBatch(ctx, client)
	printLinks(ctx, client, link.CreatorId)
	printClicks(ctx, client, os.Args[1])
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// The generated methods return no error for an error response. Its result is nil instead.
func checked[T any](result *T, body []byte) *T {
	if result == nil {
		log.Fatalf("the request failed: %s", body)
	}
	return result
}

func createAndEdit(ctx context.Context, client *shortlink.ClientWithResponses) *shortlink.Link {
	body := shortlink.NewLink{Url: "https://example.com/invoices/17", Password: new("open sesame"), MaxVisits: new(3)}
	created := must(client.CreateLinkWithResponse(ctx, &shortlink.CreateLinkParams{IdempotencyKey: new(rand.Text())}, body))
	link := checked(created.JSON201, created.Body)

	unchanged := &shortlink.UpdateLinkParams{IfMatch: new(created.HTTPResponse.Header.Get("ETag"))}
	updated := must(client.UpdateLinkWithResponse(ctx, link.Code, unchanged, shortlink.LinkChanges{Title: new("Invoice 17")}))
	link = checked(updated.JSON200, updated.Body)

	removal := strings.NewReader(`{"maxVisits": null}`)
	updated = must(client.UpdateLinkWithBodyWithResponse(ctx, link.Code, nil, "application/json", removal))
	link = checked(updated.JSON200, updated.Body)
	fmt.Printf("%s has a password: %t\n", *link.Title, link.HasPassword != nil && *link.HasPassword)
	return link
}

func createBatch(ctx context.Context, client *shortlink.ClientWithResponses) {
	links := []shortlink.NewLink{{Url: "https://example.com/a"}, {Url: "not a URL"}, {Url: "https://example.com/b"}}
	params := &shortlink.CreateLinksParams{IdempotencyKey: new(rand.Text())}
	batch := must(client.CreateLinksWithResponse(ctx, params, shortlink.NewLinks{Links: links}))
	for i, result := range checked(batch.JSON200, batch.Body).Results {
		if result.Error != nil {
			fmt.Printf("rejected %s: %s\n", links[i].Url, *cmp.Or(result.Error.Field, &result.Error.Detail))
		}
	}
}

func printLinks(ctx context.Context, client *shortlink.ClientWithResponses, creatorID string) {
	params := &shortlink.ListLinksParams{CreatorId: creatorID, Limit: new(2)}
	for {
		response := must(client.ListLinksWithResponse(ctx, params))
		page := checked(response.JSON200, response.Body)
		for _, link := range page.Links {
			fmt.Println(link.Url)
		}
		if page.NextCursor == nil {
			break
		}
		params.Cursor = page.NextCursor
	}
}

func printClicks(ctx context.Context, client *shortlink.ClientWithResponses, code string) {
	found := must(client.GetLinkWithResponse(ctx, code, nil))
	if problem := found.ApplicationproblemJSON404; problem != nil && strings.HasSuffix(problem.Type, "/not-found") {
		fmt.Println(code, "does not exist")
		return
	}
	params := &shortlink.GetClicksParams{Code: &checked(found.JSON200, found.Body).Code}
	stats := must(client.GetClicksWithResponse(ctx, params))
	fmt.Printf("clicks on %s: %d\n", code, checked(stats.JSON200, stats.Body).Total)

	params.Format = new(shortlink.GetClicksParamsFormatCsv)
	file := must(client.GetClicksWithResponse(ctx, params))
	if file.StatusCode() != http.StatusOK {
		log.Fatalf("the request failed: %s", file.Body)
	}
	fmt.Println(string(file.Body))
}
