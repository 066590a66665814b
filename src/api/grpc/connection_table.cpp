#include "api/grpc/connection_table.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <vector>

#include "common/process_memory.h"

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

/// Returns the bytes that have arrived on a TCP socket since it was opened.
std::int64_t bytes_received_on(int socket) {
    // The fields that follow in the kernel's tcp_info, which glibc does not declare in all versions.
    struct {
        char known_to_glibc[104];
        std::uint64_t pacing_rate, max_pacing_rate, bytes_acked, bytes_received;
    } info{};
    socklen_t size = sizeof info;
    getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size);
    return static_cast<std::int64_t>(info.bytes_received);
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

void ConnectionTable::count_login(const ClientAddress& client, int change) {
    const std::lock_guard lock(mutex_);
    const auto found = entries_.find({client.host, client.port});
    if (found == entries_.end()) return;
    found->second.logins = std::max(found->second.logins + change, 0);
    found->second.has_ended_login |= change < 0;
}

std::chrono::milliseconds ConnectionTable::limit_unauthenticated() {
    // The allowance grows with time, because a load balancer keeps its connection for health checks.
    constexpr std::int64_t kFirstBytes = 128 * 1024, kNanosPerByte = 1'000'000;
    constexpr std::int64_t kConnectionBytes = 64 * 1024;  // the library's state, with TLS
    // A header of a dozen bytes can open a call of 10 kB, which stays if its client does not read the rejection.
    const std::int64_t factor = process_memory::is_short() ? 800 : 1;
    const std::int64_t now = system_clock().monotonic_nanos();
    const std::lock_guard lock(mutex_);
    std::vector<std::pair<std::int64_t, decltype(entries_)::iterator>> open;
    std::int64_t total = 0;
    bool has_unauthenticated = false;
    for (auto next = entries_.begin(); next != entries_.end();) {
        const auto at = next++;
        const Entry& entry = at->second;
        // The library reads no message for a call that is being verified, and flow control holds its client back.
        has_unauthenticated |= !entry.is_authenticated;
        if (entry.is_authenticated || (entry.logins > 0 && !entry.has_ended_login)) continue;
        const std::int64_t bytes = bytes_received_on(entry.socket);
        if (inode_of(entry.socket) != entry.inode ||
            bytes > kFirstBytes + (now - entry.accepted_nanos) / kNanosPerByte) {
            shut_down_socket(entry.socket, entry.inode);
            entries_.erase(at);
            continue;
        }
        total += kConnectionBytes + factor * bytes;
        open.emplace_back(bytes, at);
    }
    const std::int64_t budget = process_memory::limit_bytes() / 16;
    if (total > budget)
        std::ranges::sort(open, {}, [](const auto& each) {
            return std::pair(-(each.first / 4096), each.second->second.accepted_nanos);
        });
    for (const auto& [bytes, at] : open) {
        if (total <= budget) break;
        total -= kConnectionBytes + factor * bytes;
        shut_down_socket(at->second.socket, at->second.inode);
        entries_.erase(at);
    }
    return std::chrono::milliseconds(has_unauthenticated ? 10 + std::ssize(entries_) / 50 : 1000);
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
