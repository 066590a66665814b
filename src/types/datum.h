#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <string_view>
#include <type_traits>

namespace aerolith {

/// The in-memory representation of a SQL type's values. Each SQL type has exactly one (TypeInfo::physical).
enum class Physical : std::uint8_t {
    kBool,
    kInt16,
    kInt32,
    kInt64,
    kFloat32,
    kFloat64,
    kUuid,
    kInterval,
    kBytes,  // text, bytea, numeric, jsonb, arrays, etc.; each type defines its byte format
};

struct Uuid {
    std::array<std::uint8_t, 16> bytes;
    auto operator<=>(const Uuid&) const = default;
};

/// PostgreSQL's interval. The three fields are independent, because days and months vary in length.
struct Interval {
    std::int64_t microseconds;
    std::int32_t days;
    std::int32_t months;
    bool operator==(const Interval&) const = default;
};

/// Returns the Physical that corresponds to the C++ type T.
template <class T>
constexpr Physical physical_of() {
    if constexpr (std::is_same_v<T, bool>)
        return Physical::kBool;
    else if constexpr (std::is_same_v<T, std::int16_t>)
        return Physical::kInt16;
    else if constexpr (std::is_same_v<T, std::int32_t>)
        return Physical::kInt32;
    else if constexpr (std::is_same_v<T, std::int64_t>)
        return Physical::kInt64;
    else if constexpr (std::is_same_v<T, float>)
        return Physical::kFloat32;
    else if constexpr (std::is_same_v<T, double>)
        return Physical::kFloat64;
    else if constexpr (std::is_same_v<T, Uuid>)
        return Physical::kUuid;
    else if constexpr (std::is_same_v<T, Interval>)
        return Physical::kInterval;
    else {
        static_assert(std::is_same_v<T, std::string_view>);
        return Physical::kBytes;
    }
}

/// Calls f.template operator()<T>(), where T is the C++ type that represents `physical`, and returns its result.
template <class F>
decltype(auto) dispatch_physical(Physical physical, F&& f) {
    switch (physical) {
        case Physical::kBool:
            return f.template operator()<bool>();
        case Physical::kInt16:
            return f.template operator()<std::int16_t>();
        case Physical::kInt32:
            return f.template operator()<std::int32_t>();
        case Physical::kInt64:
            return f.template operator()<std::int64_t>();
        case Physical::kFloat32:
            return f.template operator()<float>();
        case Physical::kFloat64:
            return f.template operator()<double>();
        case Physical::kUuid:
            return f.template operator()<Uuid>();
        case Physical::kInterval:
            return f.template operator()<Interval>();
        case Physical::kBytes:
            break;
    }
    return f.template operator()<std::string_view>();
}

/// Returns the number of bytes that one value occupies in a Vector's data array.
inline std::size_t physical_width(Physical physical) {
    return dispatch_physical(physical, []<class T>() { return sizeof(T); });
}

/// One non-NULL value, 16 bytes in size. A Datum does not own variable-length data: a kBytes value points into memory
/// that its creator must keep alive. It has no type tag either; the SQL type's Physical determines the T to pass to
/// as<T>().
class Datum {
  public:
    Datum() : int64_(0) {}
    template <class T>
    void set(T value) {
        int64_ = 0;
        slot<T>() = value;
    }
    template <class T>
    static Datum of(T value) {
        Datum datum;
        datum.slot<T>() = value;
        return datum;
    }
    template <class T>
    T as() const {
        return const_cast<Datum*>(this)->slot<T>();
    }

  private:
    template <class T>
    T& slot() {
        if constexpr (std::is_same_v<T, bool>)
            return bool_;
        else if constexpr (std::is_same_v<T, std::int16_t>)
            return int16_;
        else if constexpr (std::is_same_v<T, std::int32_t>)
            return int32_;
        else if constexpr (std::is_same_v<T, std::int64_t>)
            return int64_;
        else if constexpr (std::is_same_v<T, float>)
            return float32_;
        else if constexpr (std::is_same_v<T, double>)
            return float64_;
        else if constexpr (std::is_same_v<T, Uuid>)
            return uuid_;
        else if constexpr (std::is_same_v<T, Interval>)
            return interval_;
        else {
            static_assert(std::is_same_v<T, std::string_view>);
            return bytes_;
        }
    }
    union {
        bool bool_;
        std::int16_t int16_;
        std::int32_t int32_;
        std::int64_t int64_;
        float float32_;
        double float64_;
        Uuid uuid_;
        Interval interval_;
        std::string_view bytes_;
    };
};

/// Returns the value of an integer. REQUIRES: `physical` is kInt16, kInt32 or kInt64.
[[gnu::always_inline]] inline std::int64_t widened_integer(const Datum& datum, Physical physical) {
    if (physical == Physical::kInt32) return datum.as<std::int32_t>();
    return physical == Physical::kInt64 ? datum.as<std::int64_t>() : datum.as<std::int16_t>();
}

}  // namespace aerolith
