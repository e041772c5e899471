// A CGI program: erwik run examples/hello-c
// The request is in the environment and on standard input. Reading /call/SERVICE/PATH calls another service.
#include <stdio.h>
#include <stdlib.h>

int main(void) {
  char service[64], path[80];
  if (sscanf(getenv("PATH_INFO"), "/ask/%63[a-z0-9-]", service) != 1) {
    printf("Content-Type: text/plain\n\nHello from C\n");
    return 0;
  }
  snprintf(path, sizeof path, "/call/%s", service);
  FILE *response = fopen(path, "r");
  if (!response) {
    printf("Status: 500\nContent-Type: text/plain\n\nthe call failed\n");
    return 0;
  }
  printf("Content-Type: text/plain\n\n");
  for (int c; (c = getc(response)) != EOF;) putchar(c);
}
