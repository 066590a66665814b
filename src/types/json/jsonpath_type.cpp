#include <atomic>

#include "types/behaviours.h"
#include "types/json/jsonpath.h"
#include "types/text/utf8.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

constexpr char kPathWireVersion = 1;
std::atomic<const JsonPathLanguage*> language = nullptr;

const JsonPathLanguage& known_language() {
    const JsonPathLanguage* known = language.load();
    ASSERT(known);
    return *known;
}

Result<Datum> parse_path(std::string_view text, std::int32_t, const FormatSettings&,
                         std::string& bytes) {
    TRY(known_language().read(text, bytes));
    return Datum();
}
void print_path(Datum value, const FormatSettings&, std::string& out) {
    known_language().print(value.as<std::string_view>(), out);
}
Result<Datum> receive_path(std::string_view wire, std::int32_t, std::string& bytes) {
    if (wire.empty()) return truncated_binary();
    if (wire[0] != kPathWireVersion) {
        return error(SqlState::kInternalError, "unsupported jsonpath version number: {}",
                     static_cast<int>(wire[0]));
    }
    TRY(check_utf8(wire.substr(1)));
    TRY(known_language().read(wire.substr(1), bytes));
    return Datum();
}
void send_path(Datum value, std::string& out) {
    out += kPathWireVersion;
    known_language().print(value.as<std::string_view>(), out);
}

}  // namespace

void register_json_path_language(const JsonPathLanguage* brought) {
    language = brought;
}

void describe_jsonpath(TypeInfo& type) {
    type.physical = Physical::kBytes;
    type.parse = parse_path;
    type.print = print_path;
    type.receive = receive_path;
    type.send = send_path;
}

}  // namespace aerolith
