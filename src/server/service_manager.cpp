#include "server/service_manager.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstddef>
#include <cstdlib>
#include <string_view>

namespace aerolith {

void notify_service_manager() {
    constexpr std::string_view kReady = "READY=1";
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the server never modifies its environment
    const char* path = std::getenv("NOTIFY_SOCKET");
    if (!path) return;
    sockaddr_un address{AF_UNIX};
    const std::size_t size = std::string_view(path).copy(address.sun_path, sizeof address.sun_path);
    if (path[0] == '@') address.sun_path[0] = '\0';
    const int descriptor = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (descriptor < 0) return;
    sendto(descriptor, kReady.data(), kReady.size(), 0, reinterpret_cast<sockaddr*>(&address),
           static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + size));
    close(descriptor);
}

}  // namespace aerolith
