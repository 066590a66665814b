#include "sim/transactions/message_fuzzer.h"

#include "txn/gateway/commit_groups.h"

namespace aerolith::sim {

void mutate_message(std::string& message, Random& random) {
    const std::size_t at = random.below(message.size() + 1);
    const std::size_t width = std::min<std::size_t>(1u << random.below(4), message.size() - at);
    const std::uint64_t kind = random.below(8);
    if (kind == 0)
        message.resize(at);
    else if (kind == 1)
        message.insert(at, 1, static_cast<char>(random.next()));
    else if (kind < 4)
        message.replace(at, width, width, kind == 2 ? '\xff' : '\0');
    else if (at < message.size())
        message[at] = static_cast<char>(kind == 4 ? random.next() : random.below(17));
}

void MessageFuzzer::observe(const SimPeers::Message& message) {
    using Kind = SimPeers::Message::Kind;
    const std::string_view bytes = message.request;
    if (message.kind == Kind::kReply || bytes.size() < 2) return;
    const char kind = bytes[message.service == PeerService::kLeader ? 1 : 0];
    examples_[{message.service, kind}] = {std::string(bytes), message.callee,
                                          message.kind == Kind::kOneWay};
    if (message.service != PeerService::kGroups || GroupMessage(kind) != LockKeys::kKind) return;
    FieldReader reader(bytes.substr(1));
    GroupId group = 0;
    LockKeys locks;
    reader(group, locks);
    if (reader.finish().ok() && !locks.locks.empty())
        add_crash_mode_requests(message.callee, group, locks);
}

void MessageFuzzer::add_crash_mode_requests(RaftNode leader, GroupId group, const LockKeys& locks) {
    const auto add = [&](GroupMessage kind, const auto& request) {
        examples_[{PeerService::kGroups, static_cast<char>(kind)}] = {
            encode_fields(kind, group, request), leader};
    };
    const std::string& key = locks.locks.front().key;
    RowReadRequest read{
        static_cast<RowReadKind>(1 + random_.below(16)), {}, {}, KeySpan::of_key(key)};
    read.ticket = random_.below(2);
    const CommitId id{{}, locks.transaction};
    add(ReadGroupRows::kKind, ReadGroupRows{read});
    add(GroupMessage::kReadReplica, std::optional(read));
    add(ReadCurrentRow::kKind, ReadCurrentRow{key, {}});
    add(RequestGroupVote::kKind, RequestGroupVote{id, CommitShare{{group}}, locks.held});
    add(InheritLocks::kKind, InheritLocks{locks.held.token.leader});
}

void MessageFuzzer::attack(TransactionNode& sender, RaftNode nodes) {
    constexpr int kMessages = 16;
    PeerNetwork& network = sender.cluster().groups().host().network;
    for (int sent = 0; sent < kMessages && !examples_.empty(); ++sent) {
        const auto chosen = std::next(examples_.begin(),
                                      static_cast<std::ptrdiff_t>(random_.below(examples_.size())));
        Example example = chosen->second;
        for (std::uint64_t changes = random_.below(3); changes > 0; --changes)
            mutate_message(example.bytes, random_);
        if (random_.below(4) == 0) example.to = 1 + random_.below(nodes);
        if (example.to == sender.id()) continue;
        sender.run([&network, service = chosen->first.first, example] {
            if (example.is_one_way) return network.send(example.to, service, example.bytes);
            (void)network.call(example.to, service, example.bytes,
                               Deadline::after(kGroupWaitSlice));
        });
    }
}

}  // namespace aerolith::sim
