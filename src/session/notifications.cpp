#include "session/notifications.h"

#include <algorithm>

#include "common/process_memory.h"
#include "common/unmetered.h"
#include "storage/encoding/fields.h"

namespace aerolith {
namespace {

std::atomic<std::int64_t> queued_notification_bytes{0};

}  // namespace

struct QueuedNotification {
    QueuedNotification(Notification sent, Tenant* tenant)
        : content(std::move(sent)),
          charge(nullptr, tenant,
                 static_cast<std::int64_t>(sizeof(*this) + 32 + content.channel.size() +
                                           content.payload.size())) {
        queued_notification_bytes += charge.bytes();
    }
    ~QueuedNotification() { queued_notification_bytes -= charge.bytes(); }

    const Notification content;
    const MemoryCharge charge;
};

double Mailbox::usage() {
    return static_cast<double>(queued_notification_bytes.load()) /
           static_cast<double>(process_memory::limit_bytes());
}

void Mailbox::update_charges() {
    const auto entries = static_cast<std::int64_t>(waiting_.size() * sizeof(waiting_[0]));
    pinned_ = MemoryCharge(&use_.memory, nullptr, waiting_bytes_ + entries);
    entries_ = MemoryCharge(nullptr, tenant(), entries);
}

void Mailbox::add(std::shared_ptr<const QueuedNotification> notification) {
    std::lock_guard lock(mutex_);
    waiting_bytes_ += notification->charge.bytes();
    waiting_.push_back(std::move(notification));
    update_charges();
    if (!filled_.exchange(true) && listener_) listener_();
}

std::vector<Notification> Mailbox::take() {
    constexpr std::int64_t kBatchBytes = 64 * 1024;
    const Unmetered unmetered;  // an aborted allocation would lose notifications
    std::vector<Notification> taken;
    std::lock_guard lock(mutex_);
    for (const std::int64_t rest = waiting_bytes_ - kBatchBytes;
         !waiting_.empty() && waiting_bytes_ > rest; waiting_.pop_front()) {
        taken.push_back(waiting_.front()->content);
        waiting_bytes_ -= waiting_.front()->charge.bytes();
    }
    filled_.store(!waiting_.empty());
    update_charges();
    return taken;
}

void Mailbox::set_listener(std::function<void()> listener) {
    std::lock_guard lock(mutex_);
    listener_ = std::move(listener);
}

void Mailbox::discard_if(const std::function<bool(const Notification&)>& is_unwanted) {
    std::lock_guard lock(mutex_);
    for (const auto& one : waiting_)
        if (is_unwanted(one->content)) waiting_bytes_ -= one->charge.bytes();
    std::erase_if(waiting_, [&](const auto& one) { return is_unwanted(one->content); });
    update_charges();
}

void Mailbox::discard(const std::string& channel) {
    discard_if([&](const Notification& one) { return one.channel == channel; });
}

void Mailbox::discard_all_except(const std::set<std::string>& channels) {
    discard_if([&](const Notification& one) { return !channels.contains(one.channel); });
}

bool NotificationHub::listen(Oid database, const std::string& channel,
                             std::shared_ptr<Mailbox> mailbox, const Now& now) {
    std::lock_guard lock(mutex_);
    // No notification after this timestamp has been published yet.
    const Timestamp since = now();
    if (channels_.empty()) since_ = since;
    auto& listeners = channels_[{database, channel}];
    if (std::ranges::count(listeners, mailbox, &Listener::mailbox) > 0) return false;
    listeners.push_back({std::move(mailbox), since});
    if (reader_) reader_->wake();
    return true;
}

bool NotificationHub::has_listener(Oid database, const std::string& channel) {
    std::lock_guard lock(mutex_);
    return channels_.contains({database, channel});
}

std::optional<Timestamp> NotificationHub::listening_since() {
    std::lock_guard lock(mutex_);
    return channels_.empty() ? std::nullopt : std::optional(since_);
}

void NotificationHub::set_reader(Service* reader) {
    std::lock_guard lock(mutex_);
    reader_ = reader;
}

void NotificationHub::wake_reader() {
    std::lock_guard lock(mutex_);
    if (reader_ && !channels_.empty()) reader_->wake();
}

void NotificationHub::unlisten(Oid database, const std::string& channel, const Mailbox& mailbox) {
    std::lock_guard lock(mutex_);
    auto found = channels_.find({database, channel});
    if (found == channels_.end()) return;
    std::erase_if(found->second,
                  [&](const auto& other) { return other.mailbox.get() == &mailbox; });
    if (found->second.empty()) channels_.erase(found);
}

void NotificationHub::unlisten_all(const Mailbox& mailbox, const std::set<std::string>& but) {
    std::lock_guard lock(mutex_);
    for (auto& [channel, listeners] : channels_) {
        if (but.contains(channel.second)) continue;
        std::erase_if(listeners,
                      [&](const auto& other) { return other.mailbox.get() == &mailbox; });
    }
    std::erase_if(channels_, [](const auto& entry) { return entry.second.empty(); });
}

std::vector<std::string> NotificationHub::channels_of(const Mailbox& mailbox) {
    std::lock_guard lock(mutex_);
    std::vector<std::string> names;
    for (const auto& [channel, listeners] : channels_)
        for (const Listener& listener : listeners)
            if (listener.mailbox.get() == &mailbox) names.push_back(channel.second);
    return names;
}

void NotificationHub::publish(std::string_view bytes, Timestamp commit) {
    const Unmetered unmetered;  // the listeners are charged, not the statement that delivers
    FieldReader reader(bytes);
    NotificationBatch batch;
    reader(batch);
    if (!reader.finish().ok()) return;
    std::lock_guard lock(mutex_);
    for (const NotificationBatch::Message& message : batch.messages) {
        auto found = channels_.find({batch.database, message.channel});
        if (found == channels_.end()) continue;
        std::map<Tenant*, std::shared_ptr<const QueuedNotification>> copies;
        for (const auto& [mailbox, since] : found->second) {
            if (commit <= since) continue;
            Tenant* const tenant = mailbox->tenant();
            auto& copy = copies[tenant];
            if (!copy)
                copy = std::make_shared<QueuedNotification>(
                    Notification{batch.process_id, message.channel, message.payload}, tenant);
            mailbox->add(copy);
        }
    }
}

}  // namespace aerolith
