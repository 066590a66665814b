#include "executor/foreign_keys/event_queue.h"

#include <deque>

#include "executor/foreign_keys/event_codec.h"
#include "executor/triggers/row_triggers.h"

namespace aerolith {
namespace {

std::size_t string_bytes(const Vector& column, std::size_t row) {
    if (column.physical() != Physical::kBytes || column.is_null(row)) return 0;
    return column.at(row).as<std::string_view>().size();
}

/// Returns an estimate. `previous` is the event before, with which it may share its chunks.
std::size_t event_bytes(const DeferredEvent& event, const DeferredEvent* previous) {
    std::size_t bytes = sizeof event;
    if (const auto* check = std::get_if<ConstraintEvent>(&event)) {
        for (const std::vector<Value>* key : {&check->key, &check->new_key})
            for (const Value& value : *key)
                bytes += sizeof value + (value.is_null() ? 0 : encoded_value_bytes(value));
        return bytes;
    }
    const TriggerEvent& trigger = *as_trigger(event);
    bytes += sizeof trigger;
    const TriggerEvent* earlier = previous ? as_trigger(*previous) : nullptr;
    const bool shares_chunks =
        earlier && earlier->before == trigger.before && earlier->after == trigger.after;
    for (const Chunk* rows : {trigger.before.get(), trigger.after.get()}) {
        if (!rows) continue;
        for (const Vector& column : rows->columns)
            bytes +=
                string_bytes(column, trigger.at) +
                (shares_chunks ? 0 : sizeof column + column.capacity() * sizeof(std::uint64_t));
    }
    return bytes;
}

}  // namespace

class EventQueue::Pages {
  public:
    struct Page {
        std::uint64_t offset;
        std::size_t bytes, count;
    };

    explicit Pages(std::shared_ptr<TempFile> file) : file(std::move(file)) {}

    Result<std::vector<DeferredEvent>> read(const Page& page) const {
        std::string bytes;
        TRY(file->read(page.offset, page.bytes, bytes));
        std::vector<DeferredEvent> events;
        events.reserve(page.count);
        for (ByteReader reader(bytes); events.size() < page.count;)
            events.push_back(TRY(codec.decode(reader)));
        return events;
    }

    const std::shared_ptr<TempFile> file;
    EventCodec codec;
    std::deque<Page> pages;
};

EventQueue::EventQueue() = default;
EventQueue::~EventQueue() = default;

EventQueue::EventQueue(EventQueue&& other) noexcept {
    *this = std::move(other);
}

EventQueue& EventQueue::operator=(EventQueue&& other) noexcept {
    pages_ = std::move(other.pages_);
    spilled_count_ = std::exchange(other.spilled_count_, 0);
    recent_ = std::exchange(other.recent_, {});
    recent_bytes_ = std::exchange(other.recent_bytes_, 0);
    return *this;
}

void EventQueue::add(DeferredEvent event) {
    recent_bytes_ += event_bytes(event, recent_.empty() ? nullptr : &recent_.back());
    recent_.push_back(std::move(event));
}

Status EventQueue::spill(TempSpace& temp) {
    if (!pages_) pages_ = std::make_unique<Pages>(TRY(temp.create()));
    ByteWriter page;
    for (const DeferredEvent& event : recent_) pages_->codec.encode(event, page);
    const std::uint64_t offset = TRY(pages_->file->append(page.bytes()));
    pages_->pages.push_back({offset, page.bytes().size(), recent_.size()});
    spilled_count_ += recent_.size();
    recent_.clear();
    recent_bytes_ = 0;
    return {};
}

Status EventQueue::append(EventQueue other, TempSpace& temp, std::size_t bytes) {
    while (!other.empty()) {
        for (DeferredEvent& event : TRY(other.pop_batch())) add(std::move(event));
        TRY(bound_memory(temp, bytes));
    }
    return {};
}

Result<std::vector<DeferredEvent>> EventQueue::pop_batch() {
    if (spilled_count_ == 0) {
        recent_bytes_ = 0;
        return std::exchange(recent_, {});
    }
    std::vector<DeferredEvent> events = TRY(pages_->read(pages_->pages.front()));
    pages_->pages.pop_front();
    spilled_count_ -= events.size();
    return events;
}

Result<std::vector<DeferredEvent>> EventQueue::read_batch(std::size_t first) const {
    if (first >= spilled_count_)
        return std::vector(recent_.begin() + static_cast<std::ptrdiff_t>(first - spilled_count_),
                           recent_.end());
    auto page = pages_->pages.begin();
    for (; first >= page->count; ++page) first -= page->count;
    std::vector<DeferredEvent> events = TRY(pages_->read(*page));
    events.erase(events.begin(), events.begin() + static_cast<std::ptrdiff_t>(first));
    return events;
}

void EventQueue::truncate(std::size_t count) {
    while (!recent_.empty() && size() > count) recent_.pop_back();
    if (recent_.empty()) recent_bytes_ = 0;
    while (spilled_count_ > count) {
        Pages::Page& last = pages_->pages.back();
        const std::size_t removed = std::min(last.count, spilled_count_ - count);
        spilled_count_ -= removed;
        if ((last.count -= removed) == 0) pages_->pages.pop_back();
    }
}

}  // namespace aerolith
