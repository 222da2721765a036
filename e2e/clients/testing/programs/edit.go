// SPDX-License-Identifier: Apache-2.0

// Reads one edit per line, sends it with the generated method and body type, and prints the response.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"reflect"
	"strings"

	"example/shortlink"
)

type edit struct {
	Operation string
	Path      []string
	Body      json.RawMessage
}

func main() {
	authorize := func(_ context.Context, request *http.Request) error {
		request.Header.Set("Authorization", "Bearer "+os.Getenv("SHORTLINK_TOKEN"))
		return nil
	}
	client, err := shortlink.NewClient(os.Getenv("SHORTLINK_API"), shortlink.WithRequestEditorFn(authorize))
	check(err)
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var next edit
		check(input.Decode(&next))
		response := send(client, next)
		body, err := io.ReadAll(response.Body)
		check(err)
		fmt.Println(response.StatusCode, string(body))
	}
}

// The arguments of a generated method are the context, the path parameters, any other parameters, and the body.
func send(client *shortlink.Client, next edit) *http.Response {
	method := reflect.ValueOf(client).MethodByName(strings.ToUpper(next.Operation[:1]) + next.Operation[1:])
	args := []reflect.Value{reflect.ValueOf(context.Background())}
	for _, value := range next.Path {
		args = append(args, reflect.ValueOf(value))
	}
	bodyIndex := method.Type().NumIn() - 2
	if len(args) < bodyIndex {
		args = append(args, reflect.Zero(method.Type().In(len(args))))
	}
	// As in a struct literal, the fields that the edit does not name have their zero values.
	body := reflect.New(method.Type().In(bodyIndex))
	check(json.Unmarshal(next.Body, body.Interface()))
	results := method.Call(append(args, body.Elem()))
	err, _ := results[1].Interface().(error)
	check(err)
	return results[0].Interface().(*http.Response)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
