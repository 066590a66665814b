#pragma once

#include "sim/transactions/transaction_node.h"

namespace aerolith::sim {

/// Makes one random change to a message: to its length, to one byte, or to a number.
void mutate_message(std::string& message, Random& random);

/// Makes a faulty node send copies of the messages of all nodes, most of them mutated, and requests of crash mode.
class MessageFuzzer {
  public:
    explicit MessageFuzzer(Random& random) : random_(random) {}

    /// Keeps the message as the example of its kind.
    void observe(const SimPeers::Message& message);
    /// Sends a few messages from `sender` to the nodes 1 to `nodes`, without waiting for replies.
    void attack(TransactionNode& sender, RaftNode nodes);

  private:
    struct Example {
        std::string bytes;
        RaftNode to = 0;
        bool is_one_way = false;
    };
    void add_crash_mode_requests(RaftNode leader, GroupId group, const LockKeys& locks);

    Random& random_;
    std::map<std::pair<PeerService, char>, Example> examples_;  // by the kind of message
};

}  // namespace aerolith::sim
