#include "session/notifications.h"

#include <algorithm>

#include "storage/encoding/fields.h"

namespace aerolith {
namespace {

std::size_t bytes_of(const Notification& notification) {
    return sizeof(notification) + notification.channel.size() + notification.payload.size();
}

}  // namespace

void Mailbox::add(const Notification& notification) {
    std::lock_guard lock(mutex_);
    waiting_.push_back(notification);
    all_bytes_ += bytes_of(notification);
    if (!filled_.exchange(true) && listener_) listener_();
}

std::vector<Notification> Mailbox::take() {
    std::lock_guard lock(mutex_);
    filled_.store(false);
    for (const Notification& one : waiting_) all_bytes_ -= bytes_of(one);
    return std::exchange(waiting_, {});
}

void Mailbox::set_listener(std::function<void()> listener) {
    std::lock_guard lock(mutex_);
    listener_ = std::move(listener);
}

void Mailbox::discard_if(const std::function<bool(const Notification&)>& is_unwanted) {
    std::lock_guard lock(mutex_);
    for (const Notification& one : waiting_)
        if (is_unwanted(one)) all_bytes_ -= bytes_of(one);
    std::erase_if(waiting_, is_unwanted);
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
    FieldReader reader(bytes);
    NotificationBatch batch;
    reader(batch);
    if (!reader.finish().ok()) return;
    std::lock_guard lock(mutex_);
    for (const NotificationBatch::Message& message : batch.messages) {
        auto found = channels_.find({batch.database, message.channel});
        if (found == channels_.end()) continue;
        for (const auto& [mailbox, since] : found->second)
            if (commit > since) mailbox->add({batch.process_id, message.channel, message.payload});
    }
}

}  // namespace aerolith
