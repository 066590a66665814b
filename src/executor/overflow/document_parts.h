#pragma once

#include <map>
#include <string>
#include <vector>

#include "planner/logical/document_path.h"
#include "types/json/jsonb.h"

namespace aerolith {

/// Describes which parts of a jsonb value a query needs: all of it, or parts of some of its object members or array
/// elements. Initially only the value's JSON type is needed.
class DocumentParts {
  public:
    static const DocumentParts& whole();

    /// Marks the part that `path` selects as needed. `operands` holds the value of each step's operand.
    void add(const DocumentPath& path, std::span<const Value> operands);
    bool is_whole() const { return is_whole_; }

    struct Wanted {
        std::string_view key;
        std::uint64_t index;
        const DocumentParts* parts;
    };
    /// Appends the needed members of an object, in jsonb key order.
    void members(std::vector<Wanted>& out) const;
    /// Appends the needed elements of an array with `size` elements, in ascending order. Returns false if the whole
    /// array is needed.
    bool elements(std::uint64_t size, std::vector<Wanted>& out) const;

  private:
    struct KeyOrder {
        bool operator()(const std::string& left, const std::string& right) const {
            return compare_jsonb_keys(left, right) < 0;
        }
    };
    /// Returns the node for the object member or array element at which a path continues.
    DocumentParts& member(std::string_view key_or_index);
    DocumentParts& key(std::string_view key);
    DocumentParts& follow(const Value& operand);
    void add_contained(JsonbView value);
    void add_json_path(std::string_view path);

    std::map<std::string, DocumentParts, KeyOrder> members_;
    bool is_whole_ = false;
    bool has_whole_arrays_ = false;  // a key lookup may search every element
    int depth_ = 0;
};

}  // namespace aerolith
