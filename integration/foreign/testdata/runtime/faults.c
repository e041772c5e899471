#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int main(void) {
  char *path = getenv("PATH_INFO"), text[64] = "bottom";
  int depth;
  for (volatile int forever = !strcmp(path, "/loop"); forever;) {}
  while (!strcmp(path, "/hog")) {
    char *volatile more = malloc(1 << 20);
    if (!more) abort();
    memset(more, 1, 1 << 20);
  }
  if (!strcmp(path, "/file")) strcpy(text, fopen(getenv("FILE"), "r") ? "readable" : "no such file");
  if (sscanf(path, "/deep/%d", &depth) == 1 && depth > 0) {
    snprintf(text, sizeof text, "/call/c/deep/%d", depth - 1);
    FILE *response = fopen(text, "r");
    if (!response || !fgets(text, sizeof text, response)) return 1;
  }
  printf("Content-Type: text/plain\r\n\r\n%s", text);
}
