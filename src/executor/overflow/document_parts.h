#pragma once

#include <map>
#include <string>
#include <vector>

#include "planner/logical/document_path.h"
#include "types/json/jsonb.h"

namespace aerolith {

/// What is wanted of a jsonb value: all of it, or parts of some of its members. At first nothing
/// but its kind.
class DocumentParts {
  public:
    static const DocumentParts& whole();

    /// `operands`: the value of each step's.
    void add(const DocumentPath& path, std::span<const Value> operands);
    bool is_whole() const { return is_whole_; }

    struct Wanted {
        std::string_view key;
        std::uint64_t index;
        const DocumentParts* parts;
    };
    /// Of an object, in jsonb's order.
    void members(std::vector<Wanted>& out) const;
    /// Of an array of that size, ascending; false: all of it is wanted.
    bool elements(std::uint64_t size, std::vector<Wanted>& out) const;

  private:
    struct KeyOrder {
        bool operator()(const std::string& left, const std::string& right) const {
            return compare_jsonb_keys(left, right) < 0;
        }
    };
    /// These give where the path goes on.
    DocumentParts& member(std::string_view key_or_index);
    DocumentParts& key(std::string_view key);
    DocumentParts& follow(const Value& operand);
    void add_contained(JsonbView value);
    void add_json_path(std::string_view path);

    std::map<std::string, DocumentParts, KeyOrder> members_;
    bool is_whole_ = false;
    bool has_whole_arrays_ = false;  // whoever asks for a key may look for it in each element
    int depth_ = 0;
};

}  // namespace aerolith
