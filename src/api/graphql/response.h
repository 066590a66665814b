#pragma once

#include "api/graphql/language/introspection.h"
#include "api/graphql/sql/plan.h"
#include "types/json/json_tape.h"

namespace aerolith::api::live {
struct WatchEvent;
}

namespace aerolith::api::graphql {

/// Returns an entry of the list "errors". The position of `error` refers to `document`, and is omitted if that is empty.
/// `path` is a JSON array, or empty.
std::string error_entry(const Error& error, std::string_view document, std::string_view path = {});

/// Builds a response from the tuples that the SQL of a plan returns (value completion, section 6.4.3 of the
/// specification). A value that its type cannot represent becomes a field error, and null replaces the nearest nullable
/// field or element around it. The methods fail with 54000 if the response exceeds kMaxBytes.
class ResponseWriter {
  public:
    static constexpr std::size_t kMaxBytes = 64 << 20;

    explicit ResponseWriter(const Plan& plan) : plan_(plan) {}

    /// Adds root fields, whose values are in `tuple`. `affected` is the number of rows that a mutation wrote.
    Status add(std::span<const SelectedField> fields, std::string_view tuple,
               std::uint64_t affected = 0);
    /// Adds the root field of a subscription.
    Status add(const live::WatchEvent& event);
    /// Returns the field error that has made the whole result null, if there is one.
    Status check_has_data() const { return has_data_ ? Status() : last_error_->clone(); }
    std::string finish();

  private:
    using Node = std::uint32_t;  ///< An index into tape_.
    using Nodes = boost::container::small_vector<Node, 16>;
    struct PageRows;
    struct PathStep {
        std::string_view key;  ///< Empty for a list element.
        std::size_t index = 0;
    };

    Nodes elements(Node array) const;
    Nodes slots(Node tuple) const;

    // These return false if a field error makes the value null.
    template <class Write>
    bool step(PathStep where, bool is_non_null, Write write);
    template <class Write>
    bool members(std::span<const SelectedField> fields, const NamedType& type, Write write);
    template <class Write>
    bool object(const SelectedField& selected, Write write);
    template <class Write>
    bool list(std::size_t count, bool is_non_null, Write write);
    bool root_field(const SelectedField& selected, const Nodes& tuple, std::uint64_t affected);
    bool value(const SelectedField& selected, std::string_view wrappers, Node node);
    bool leaf(const NamedType& type, Node node);
    bool connection(const SelectedField& selected, Node node);
    bool page_info(std::string_view name, const PageRows& page);
    bool cursor(const PageRows& page, std::size_t index);
    bool raw(std::string_view json);
    bool quoted(std::string_view text);
    bool field_error(const Error& error);

    const Plan& plan_;
    std::optional<JsonTape> tape_;
    std::string out_ = R"({"data":{)";
    std::size_t other_bytes_ =
        0;  ///< Of errors and of discarded output, which count towards kMaxBytes.
    std::optional<Introspection> introspection_;
    std::vector<PathStep> path_;
    std::vector<std::string> errors_;
    std::optional<Error> last_error_;
    bool has_data_ = true;
    Status failure_;  ///< An error of the whole request.
};

}  // namespace aerolith::api::graphql
