#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/memory_charge.h"
#include "common/oid.h"
#include "runtime/scheduler.h"
#include "storage/timestamp.h"

namespace aerolith {

/// One message sent by NOTIFY to the sessions that LISTEN on its channel.
struct Notification {
    std::int32_t process_id = 0;  ///< of the sending session
    std::string channel;
    std::string payload;
};

/// A notification that waits in mailboxes. The listeners of one tenant share it.
struct QueuedNotification;

/// The queue of notifications that have not been sent to one session's client yet. Thread-safe.
class Mailbox {
  public:
    /// `use` is the session that is charged for its allowance. It must outlive the mailbox's subscriptions.
    explicit Mailbox(const StatementUse& use) : use_(use) {}

    Tenant* tenant() const { return use_.tenant.load(); }
    std::int64_t unread_bytes();
    void add(std::shared_ptr<const QueuedNotification> notification);
    /// Removes and returns the oldest notifications, about 64 kB of them.
    std::vector<Notification> take();
    /// Discards the queued notifications of `channel`.
    void discard(const std::string& channel);
    /// Discards the queued notifications of all channels except `channels`.
    void discard_all_except(const std::set<std::string>& channels);
    bool is_empty() const { return !filled_.load(std::memory_order_acquire); }
    /// Sets the callback that add() invokes for the first notification after take() has emptied the mailbox. It runs on
    /// the sender's thread with the mailbox's mutex held. nullptr removes it.
    void set_listener(std::function<void()> listener);

  private:
    void discard_if(const std::function<bool(const Notification&)>& is_unwanted);
    void update_charges();

    const StatementUse& use_;
    std::mutex mutex_;
    std::atomic<bool> filled_{false};
    std::deque<std::shared_ptr<const QueuedNotification>> waiting_;
    std::int64_t waiting_bytes_ = 0;
    MemoryCharge session_charge_, tenant_charge_;
    std::function<void()> listener_;
};

/// The notifications of one transaction, as stored in a journal. This is an on-disk format: do not change it.
struct NotificationBatch {
    Oid database = kInvalidOid;
    std::int32_t process_id = 0;
    struct Message {
        std::string channel, payload;

        template <class Archive>
        void fields(Archive& archive) {
            archive(channel, payload);
        }
    };
    std::vector<Message> messages;

    template <class Archive>
    void fields(Archive& archive) {
        archive(database, process_id, messages);
    }
};

/// Maps the channels of all databases to the listening sessions of this node. Thread-safe.
class NotificationHub {
  public:
    /// Returns the timestamp of the newest commit that is visible on this node.
    using Now = std::function<Timestamp()>;
    /// Subscribes `mailbox` to the notifications of `channel` after `now`. Returns false if it was already subscribed.
    bool listen(Oid database, const std::string& channel, std::shared_ptr<Mailbox> mailbox,
                const Now& now);
    void unlisten(Oid database, const std::string& channel, const Mailbox& mailbox);
    /// Unsubscribes `mailbox` from all channels except those in `but`.
    void unlisten_all(const Mailbox& mailbox, const std::set<std::string>& but = {});
    /// Returns the channels to which `mailbox` is subscribed, ordered by name.
    std::vector<std::string> channels_of(const Mailbox& mailbox);
    /// Delivers a serialized NotificationBatch, committed on any node, to the local listeners. Ignores a corrupt batch.
    void publish(std::string_view batch, Timestamp commit);
    /// Returns the tenant and the unread bytes of each listener of `channel`.
    std::vector<std::pair<Tenant*, std::int64_t>> backlogs(Oid database,
                                                           const std::string& channel);
    bool has_listener(Oid database, const std::string& channel);
    /// Returns the timestamp since which the node has had listeners, or nullopt if it has none.
    std::optional<Timestamp> listening_since();
    /// Sets the service that wake_reader() wakes; nullptr removes it.
    void set_reader(Service* reader);
    void wake_reader();

  private:
    using Channel = std::pair<Oid, std::string>;
    struct Listener {
        std::shared_ptr<Mailbox> mailbox;
        Timestamp since;
    };
    std::mutex mutex_;
    std::map<Channel, std::vector<Listener>> channels_;
    Timestamp since_;
    Service* reader_ = nullptr;
};

}  // namespace aerolith
