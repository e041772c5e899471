// The smallest HTTP server for the process and container drivers. It responds with its environment.
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int main(int argc, char **argv, char **env) {
  if (argc > 1) {
    fprintf(stderr, "%s is up\n", argv[1]);
    return pause();
  }
  int server = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {AF_INET, htons(atoi(getenv("PORT"))), {htonl(getenv("ANY") ? INADDR_ANY : INADDR_LOOPBACK)}};
  if (bind(server, (void *)&address, sizeof address) || listen(server, 16)) return 1;
  for (char request[8192];;) {
    int client = accept(server, 0, 0);
    if (read(client, request, sizeof request) > 0) {
      dprintf(client, "HTTP/1.0 200 OK\r\n\r\n");
      for (char **variable = env; *variable; variable++) dprintf(client, "%s\n", *variable);
    }
    close(client);
  }
}
