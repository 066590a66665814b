#pragma once

#include "functions/json/key_index.h"

namespace aerolith {

/// Evaluates jsonb_contains() for one constant object against many documents, caching the position of each key.
class ContainmentMatcher {
  public:
    /// The bytes of `object` must outlive this instance.
    explicit ContainmentMatcher(JsonbView object) {
        for (std::size_t at = 0; at < object.size(); ++at)
            members_.push_back({object.key(at), object.member(at)});
    }

    /// Returns true if `document` contains (@>) the object passed to the constructor.
    [[gnu::flatten]] bool are_in(JsonbView document) {
        if (!document.is_object()) return false;
        for (Member& wanted : members_) {
            if (!find_key_index(document, wanted.key, wanted.place)) return false;
            const JsonbView found = document.member(wanted.place);
            if (found.kind() != wanted.value.kind() ||
                !(equal_short(found.bytes(), wanted.value.bytes()) ||
                  jsonb_contains(found, wanted.value)))
                return false;
        }
        return true;
    }

  private:
    struct Member {
        std::string_view key;
        JsonbView value;
        std::uint32_t place = 0;
    };
    std::vector<Member> members_;
};

}  // namespace aerolith
