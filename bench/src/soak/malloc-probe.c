// SPDX-License-Identifier: Apache-2.0
// A Node.js addon that exports one function, which returns the bytes allocated with glibc's malloc and not yet freed.
#include <malloc.h>

// These Node-API declarations avoid a dependency on the Node.js headers.
int napi_create_double(void *env, double value, void **result);
int napi_create_function(void *env, const char *name, size_t length, void *(*call)(void *, void *), void *data, void **result);

static void *allocated_bytes(void *env, void *info) {
  struct mallinfo2 usage = mallinfo2();
  void *result = NULL;
  napi_create_double(env, (double)(usage.uordblks + usage.hblkhd), &result);
  return result;
}

void *napi_register_module_v1(void *env, void *exports) {
  void *function = NULL;
  napi_create_function(env, "", 0, allocated_bytes, NULL, &function);
  return function;
}
