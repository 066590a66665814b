#include "api/grpc/connection_table.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <vector>

#include "common/fair_share.h"
#include "common/process_memory.h"

namespace aerolith::api::rpc {
namespace {

/// HTTP/2 lets a client send this much for a call before the server has read anything.
constexpr std::int64_t kInitialWindowBytes = 64 * 1024;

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

void ConnectionTable::sweep() {
    std::erase_if(entries_, [](const auto& each) {
        return inode_of(each.second.socket) != each.second.inode;
    });
    next_sweep_ = Deadline::after(std::chrono::milliseconds(100));
}

bool ConnectionTable::admit(int socket, const ClientAddress& client, std::size_t limit) {
    const std::lock_guard lock(mutex_);
    if (entries_.size() >= limit && next_sweep_.passed()) sweep();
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

void ConnectionTable::begin_request(const ClientAddress& client, const void* call) {
    const std::lock_guard lock(mutex_);
    const auto found = entries_.find({client.host, client.port});
    if (found != entries_.end())
        found->second.requests.push_back({call, bytes_received_on(found->second.socket)});
}

void ConnectionTable::end_request(const ClientAddress& client, const void* call,
                                  std::size_t bytes) {
    const std::lock_guard lock(mutex_);
    const auto found = entries_.find({client.host, client.port});
    if (found == entries_.end()) return;
    std::list<Request>& requests = found->second.requests;
    const auto request = std::ranges::find(requests, call, &Request::call);
    if (request == requests.end()) return;
    if (request != requests.begin())
        std::prev(request)->delivered += request->delivered + static_cast<std::int64_t>(bytes);
    requests.erase(request);
}

std::int64_t ConnectionTable::request_budget() {
    return std::min<std::int64_t>(process_memory::limit_bytes() / 8, 512 << 20);
}

std::chrono::milliseconds ConnectionTable::limit_buffers() {
    const std::lock_guard lock(mutex_);
    if (next_sweep_.passed()) sweep();
    limit_unauthenticated();
    limit_roles();
    return std::chrono::milliseconds(entries_.empty() ? 1000 : 10 + std::ssize(entries_) / 50);
}

/// A connection is charged for the bytes that have arrived since its oldest unfinished request began, except those that
/// the library has handed over.
void ConnectionTable::limit_roles() {
    std::vector<std::pair<std::uint64_t, decltype(entries_)::iterator>> receiving;
    std::map<Oid, std::uint64_t> by_role;
    std::uint64_t all = 0;
    for (auto at = entries_.begin(); at != entries_.end(); ++at) {
        const Entry& entry = at->second;
        if (!entry.is_authenticated || entry.requests.empty()) continue;
        std::int64_t arrived = bytes_received_on(entry.socket) - entry.requests.front().start;
        if (inode_of(entry.socket) != entry.inode) continue;
        for (const Request& request : entry.requests) arrived -= request.delivered;
        const auto bytes =
            static_cast<std::uint64_t>(kInitialWindowBytes + std::max<std::int64_t>(arrived, 0));
        by_role[entry.role] += bytes;
        all += bytes;
        receiving.emplace_back(bytes, at);
    }
    const auto budget = static_cast<std::uint64_t>(request_budget());
    // The largest role comes first, so that a small one is not disconnected because of it.
    std::ranges::sort(receiving, std::greater(), [&](const auto& each) {
        return std::pair(by_role[each.second->second.role], each.first);
    });
    for (const auto& [bytes, at] : receiving) {
        std::uint64_t& own = by_role[at->second.role];
        if (is_below_fair_share(own, all, budget)) continue;
        own -= bytes;
        all -= bytes;
        shut_down_socket(at->second.socket, at->second.inode);
        entries_.erase(at);
    }
}

/// Health checks and reflection receive messages without credentials.
void ConnectionTable::limit_unauthenticated() {
    // The allowance grows with time, because a load balancer keeps its connection for health checks.
    constexpr std::int64_t kFirstBytes = kInitialWindowBytes + 16 * 1024, kNanosPerByte = 1'000'000;
    constexpr std::int64_t kConnectionBytes = 64 * 1024;  // the library's state, with TLS
    // A header of a dozen bytes can open a call of 10 kB, which stays if its client does not read the rejection.
    const std::int64_t factor = process_memory::is_short() ? 800 : 1;
    const std::int64_t now = system_clock().monotonic_nanos();
    std::vector<std::pair<std::int64_t, decltype(entries_)::iterator>> open;
    std::int64_t total = 0;
    for (auto next = entries_.begin(); next != entries_.end();) {
        const auto at = next++;
        const Entry& entry = at->second;
        if (entry.is_authenticated) continue;
        // A client can start several calls before the first is verified. Flow control holds each of them back.
        const bool is_logging_in = entry.logins > 0 && !entry.has_ended_login;
        const std::int64_t bytes = bytes_received_on(entry.socket);
        if (inode_of(entry.socket) != entry.inode ||
            (!is_logging_in &&
             bytes > kFirstBytes + (now - entry.accepted_nanos) / kNanosPerByte)) {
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
}

void ConnectionTable::count_call(const ClientAddress& client, Oid role, int change) {
    const std::lock_guard lock(mutex_);
    const auto found = entries_.find({client.host, client.port});
    if (found == entries_.end()) return;
    Entry& entry = found->second;
    entry.calls = std::max(entry.calls + change, 0);
    entry.is_authenticated = true;
    if (change > 0) entry.role = role;
    entry.last_use = ++uses_;
}

}  // namespace aerolith::api::rpc
