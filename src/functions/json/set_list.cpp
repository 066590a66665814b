#include "functions/families.h"
#include "functions/member_rows.h"
#include "types/json/jsonb.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

void set_text(JsonbView value, Vector& column, std::size_t row) {
    if (value.kind() == JsonKind::kNull)
        column.set_null(row);
    else
        column.data<std::string_view>()[row] = value.kind() == JsonKind::kString
                                                   ? value.text()
                                                   : column.copy_bytes(*jsonb_as_text(value));
}

/// Selects what JsonbMembers returns for each member of a jsonb container.
enum class Part { kElements, kElementTexts, kKeys, kEach, kEachText };

template <Part part>
class JsonbMembers {
  public:
    Status start(std::string_view bytes) {
        const JsonbView value(bytes);
        constexpr bool kWantsArray = part == Part::kElements || part == Part::kElementTexts;
        if (kWantsArray && !value.is_array()) {
            return error(SqlState::kInvalidParameterValue, "cannot extract elements from {}",
                         value.is_object() ? "an object" : "a scalar");
        }
        if (!kWantsArray && !value.is_object()) {
            std::string_view name = part == Part::kKeys   ? "jsonb_object_keys"
                                    : part == Part::kEach ? "jsonb_each"
                                                          : "jsonb_each_text";
            if (part != Part::kKeys)
                return error(SqlState::kInvalidParameterValue, "cannot call {} on a non-object",
                             name);
            return error(SqlState::kInvalidParameterValue, "cannot call {} on {}", name,
                         value.is_array() ? "an array" : "a scalar");
        }
        container_ = value;
        at_ = 0;
        return {};
    }

    Result<bool> next(Chunk& out) {
        if (at_ == container_.size()) return false;
        const auto set = [&](Vector& column, std::string_view bytes) {
            column.data<std::string_view>()[out.size] = bytes;
        };
        if constexpr (part == Part::kElements)
            set(out.columns[0], container_.item(at_).bytes());
        else if constexpr (part == Part::kElementTexts)
            set_text(container_.item(at_), out.columns[0], out.size);
        else
            set(out.columns[0], container_.key(at_));
        if constexpr (part == Part::kEach) set(out.columns[1], container_.member(at_).bytes());
        if constexpr (part == Part::kEachText)
            set_text(container_.member(at_), out.columns[1], out.size);
        ++at_;
        return true;
    }

  private:
    JsonbView container_{{}};
    std::size_t at_ = 0;
};

using Column = std::pair<std::string_view, Oid>;
constexpr Column kEachColumns[] = {{"key", type_oid::kText}, {"value", type_oid::kJsonb}};
constexpr Column kEachTextColumns[] = {{"key", type_oid::kText}, {"value", type_oid::kText}};
constexpr Column kElementColumns[] = {{"value", type_oid::kJsonb}};
constexpr Column kElementTextColumns[] = {{"value", type_oid::kText}};

template <Part part>
constexpr SetFunctionSpec members_of(Oid oid, std::string_view signature, std::string_view summary,
                                     std::span<const Column> columns = {}) {
    return {.oid = oid,
            .signature = signature,
            .summary = summary,
            .columns = columns,
            .open_batch = MemberRows<JsonbMembers<part>>::open};
}

constexpr SetFunctionSpec kJsonSetFunctions[] = {
    members_of<Part::kElements>(3219, "jsonb_array_elements(jsonb) -> setof jsonb",
                                "Expands a JSON array into one row per element.", kElementColumns),
    members_of<Part::kElementTexts>(3465, "jsonb_array_elements_text(jsonb) -> setof text",
                                    "Expands a JSON array into one row per element, as text.",
                                    kElementTextColumns),
    members_of<Part::kKeys>(3931, "jsonb_object_keys(jsonb) -> setof text",
                            "Returns one row for each key of a JSON object."),
    members_of<Part::kEach>(3208, "jsonb_each(jsonb) -> setof record",
                            "Expands a JSON object into key/value rows.", kEachColumns),
    members_of<Part::kEachText>(
        3932, "jsonb_each_text(jsonb) -> setof record",
        "Expands a JSON object into key/value rows, with the values as text.", kEachTextColumns),
};

}  // namespace

std::span<const SetFunctionSpec> json_set_functions() {
    return kJsonSetFunctions;
}

}  // namespace aerolith
