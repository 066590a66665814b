#pragma once

/// Copies the member `f` of a descriptor to or from the field `f` of its message in descriptors.proto. For use in
/// `void map_fields(auto& mapper)`. The member's type selects the accessors to call; the others are never instantiated.
// NOLINTBEGIN(bugprone-macro-parentheses): f is a member name
#define STORED_FIELD(f)                                           \
    mapper(                                                       \
        this->f, [](auto& m) -> decltype(auto) { return m.f(); }, \
        [](auto& m, const auto& value) { m.set_##f(value); },     \
        [](auto& m) { return m.mutable_##f(); }, [](auto& m) { return m.has_##f(); })
// NOLINTEND(bugprone-macro-parentheses)
