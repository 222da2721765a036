// SPDX-License-Identifier: Apache-2.0

package main

import (
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"time"
)

// retryClient repeats reads, and writes that have an idempotency key.
type retryClient struct{ client http.Client }

func (r *retryClient) Do(request *http.Request) (*http.Response, error) {
	isSafe := request.Method == http.MethodGet || request.Header.Get("Idempotency-Key") != ""
	for attempt := 0; isSafe && attempt < 5; attempt++ {
		delay := rand.N(200 * time.Millisecond << attempt)
		if response, err := r.client.Do(request); err == nil {
			if !slices.Contains([]int{408, 429, 502, 503, 504}, response.StatusCode) {
				return response, nil
			}
			response.Body.Close()
			seconds, _ := strconv.Atoi(response.Header.Get("Retry-After"))
			delay += time.Duration(seconds) * time.Second
		}
		select {
		case <-request.Context().Done():
			return nil, request.Context().Err()
		case <-time.After(delay):
		}
		if request.GetBody != nil {
			request.Body, _ = request.GetBody()
		}
	}
	return r.client.Do(request)
}
