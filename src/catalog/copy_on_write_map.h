#pragma once

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "common/assert.h"

namespace aerolith {

/// A copy-on-write ordered map that is cheap to copy: copies share pages until one of them modifies a page. Has the
/// same thread safety as std::map. Any modification invalidates all iterators.
template <class Key, class Mapped>
class CopyOnWriteMap {
  public:
    using value_type = std::pair<Key, Mapped>;

  private:
    using Page = std::vector<value_type>;  // sorted, never empty
    using Pages = std::vector<std::shared_ptr<Page>>;
    static constexpr std::size_t kMaxPerPage = 128;

  public:
    class Iterator {
      public:
        using value_type = CopyOnWriteMap::value_type;
        using difference_type = std::ptrdiff_t;

        const value_type& operator*() const { return (**page_)[at_]; }
        const value_type* operator->() const { return &**this; }
        Iterator& operator++() {
            if (++at_ < (*page_)->size()) return *this;
            ++page_;
            at_ = 0;
            return *this;
        }
        Iterator operator++(int) { return std::exchange(*this, ++Iterator(*this)); }
        bool operator==(const Iterator&) const = default;

      private:
        friend CopyOnWriteMap;
        typename Pages::const_iterator page_;
        std::size_t at_ = 0;
    };

    Iterator begin() const { return iterator(0, 0); }
    Iterator end() const { return iterator(pages_.size(), 0); }
    bool empty() const { return pages_.empty(); }
    Iterator lower_bound(const Key& key) const {
        const auto [page, at] = place_of(key);
        return iterator(page, at);
    }
    Iterator find(const Key& key) const {
        const Iterator found = lower_bound(key);
        return found != end() && found->first == key ? found : end();
    }
    bool contains(const Key& key) const { return find(key) != end(); }
    /// Returns the number of entries, in time that is linear in the number of pages.
    std::size_t size() const {
        std::size_t count = 0;
        for (const auto& page : pages_) count += page->size();
        return count;
    }
    /// Returns the value for `key`. REQUIRES: the key exists.
    const Mapped& at(const Key& key) const {
        const Iterator found = find(key);
        ASSERT(found != end());
        return found->second;
    }

    void set(Key key, Mapped mapped) {
        auto [number, at] = place_of(key);
        if (pages_.empty())
            pages_.push_back(std::make_shared<Page>());
        else if (number == pages_.size())
            at = pages_[--number]->size();
        Page& page = own_page(number);
        if (at < page.size() && page[at].first == key) {
            page[at].second = std::move(mapped);
            return;
        }
        page.emplace(nth(page, at), std::move(key), std::move(mapped));
        if (page.size() <= kMaxPerPage) return;
        const auto middle = nth(page, page.size() / 2);
        pages_.insert(nth(pages_, number + 1), std::make_shared<Page>(middle, page.end()));
        page.erase(middle, page.end());
    }
    void erase(const Key& key) {
        if (find(key) == end()) return;
        const auto [number, at] = place_of(key);
        Page& page = own_page(number);
        page.erase(nth(page, at));
        if (page.empty()) pages_.erase(nth(pages_, number));
    }

  private:
    static auto nth(auto& list, std::size_t at) {
        return list.begin() + static_cast<std::ptrdiff_t>(at);
    }
    Iterator iterator(std::size_t page, std::size_t at) const {
        Iterator made;
        made.page_ = nth(pages_, page);
        made.at_ = at;
        return made;
    }
    /// Returns the page and position of the first entry whose key is not less than `key`.
    std::pair<std::size_t, std::size_t> place_of(const Key& key) const {
        const auto page = std::ranges::partition_point(
            pages_, [&](const auto& each) { return each->back().first < key; });
        if (page == pages_.end()) return {pages_.size(), 0};
        const auto at = std::ranges::lower_bound(**page, key, {}, &value_type::first);
        return {page - pages_.begin(), at - (*page)->begin()};
    }
    Page& own_page(std::size_t number) {
        // Copying the shared_ptr synchronizes with the thread that released the last other reference.
        const std::shared_ptr<Page> page = pages_[number];
        if (page.use_count() > 2) pages_[number] = std::make_shared<Page>(*page);
        return *pages_[number];
    }

    Pages pages_;
};

}  // namespace aerolith
