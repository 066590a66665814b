#include "api/grpc/connection_table.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

namespace aerolith::api::rpc {
namespace {

ino_t inode_of(int descriptor) {
    struct stat status {};
    return fstat(descriptor, &status) == 0 ? status.st_ino : 0;
}

/// Uses a copy of the descriptor, because the library may close it, and another thread reuse its number, at any time.
void shut_down_socket(int socket, ino_t inode) {
    if (inode_of(socket) != inode) return;
    const int copy = fcntl(socket, F_DUPFD_CLOEXEC, 0);
    if (copy < 0) return;
    if (inode_of(copy) == inode) shutdown(copy, SHUT_RDWR);
    close(copy);
}

}  // namespace

bool ConnectionTable::admit(int socket, const ClientAddress& client, std::size_t limit) {
    const std::lock_guard lock(mutex_);
    if (entries_.size() >= limit && next_sweep_.passed()) {
        std::erase_if(entries_, [](const auto& each) {
            return inode_of(each.second.socket) != each.second.inode;
        });
        next_sweep_ = Deadline::after(std::chrono::milliseconds(100));
    }
    if (entries_.size() >= limit) {
        const auto victim = std::ranges::min_element(entries_, {}, [](const auto& each) {
            return std::tuple(each.second.calls > 0, each.second.is_authenticated,
                              each.second.last_use);
        });
        if (victim == entries_.end() || victim->second.calls > 0) return false;
        shut_down_socket(victim->second.socket, victim->second.inode);
        entries_.erase(victim);
    }
    entries_[{client.host, client.port}] = {socket, inode_of(socket), ++uses_};
    return true;
}

void ConnectionTable::count_call(const ClientAddress& client, int change) {
    const std::lock_guard lock(mutex_);
    const auto found = entries_.find({client.host, client.port});
    if (found == entries_.end()) return;
    Entry& entry = found->second;
    entry.calls = std::max(entry.calls + change, 0);
    entry.is_authenticated = true;
    entry.last_use = ++uses_;
}

}  // namespace aerolith::api::rpc
