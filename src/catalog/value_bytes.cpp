#include "catalog/value_bytes.h"

#include <bit>
#include <cstring>

#include "common/result.h"
#include "types/type_info.h"

namespace aerolith {

static_assert(std::endian::native == std::endian::little);

std::string value_bytes(const Value& value) {
    return dispatch_physical(type_info(value.type().oid).physical, [&]<class T>() {
        const T scalar = value.as<T>();
        if constexpr (std::is_same_v<T, std::string_view>)
            return std::string(scalar);
        else
            return std::string(reinterpret_cast<const char*>(&scalar), sizeof scalar);
    });
}

Value value_from_bytes(Type type, std::string_view bytes) {
    return dispatch_physical(type_info(type.oid).physical, [&]<class T>() {
        if constexpr (std::is_same_v<T, std::string_view>) {
            return Value::of<T>(type, bytes);
        } else {
            ASSERT(bytes.size() == sizeof(T));
            T scalar{};
            std::memcpy(&scalar, bytes.data(), sizeof scalar);
            return Value::of<T>(type, scalar);
        }
    });
}

}  // namespace aerolith
