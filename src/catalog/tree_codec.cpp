#include "catalog/tree_codec.h"

#include <memory_resource>

#include "catalog/tree_fields.h"
#include "common/varint.h"
#include "runtime/stack_depth.h"

namespace aerolith {
namespace {

template <class T>
concept IsBaseNode = requires {
    typename tree_fields::Derived<T>::Types;
};

template <class T>
concept IsScalarField = std::is_integral_v<T> || std::is_enum_v<T>;

/// Calls `visit<Node>(tag)` for each class derived from `Base` until it returns true. Tags start at
/// 1; 0 stands for a null pointer.
template <class Base>
bool any_derived(const auto& visit) {
    using Types = typename tree_fields::Derived<Base>::Types;
    return [&]<std::size_t... I>(std::index_sequence<I...>) {
        return (visit.template operator()<std::tuple_element_t<I, Types>>(I + 1) || ...);
    }
    (std::make_index_sequence<std::tuple_size_v<Types>>());
}

class TreeEncoder {
  public:
    template <class Base>
    Result<std::string> encode(const Base& root) && {
        put(&root);
        TRY(std::move(status_));
        return std::move(bytes_);
    }

  private:
    void put_number(std::uint64_t number) { append_varint(bytes_, number); }
    void put(std::string_view text) { append_sized(bytes_, text); }
    template <class T>
    void put(ast::List<T> list) {
        put_number(list.size());
        for (const T& item : list) put(item);
    }
    template <class T>
    void put(const T* node) {
        if (status_.ok()) status_ = check_stack_depth();
        if (!node || !status_.ok()) return put_number(0);
        if constexpr (IsBaseNode<T>) {
            const bool is_known = any_derived<T>([&]<class Node>(std::size_t tag) {
                if (node->kind != Node::kKind) return false;
                put_number(tag);
                put(static_cast<const Node&>(*node));
                return true;
            });
            if (!is_known) status_ = not_supported("this statement in a stored definition");
        } else {
            put_number(1);
            put(*node);
        }
    }
    template <class T>
    void put(const T& value) {
        if constexpr (IsScalarField<T>)
            put_number(static_cast<std::uint64_t>(value));
        else
            std::apply([this](const auto&... field) { (this->put(field), ...); },
                       tree_fields::of(const_cast<T&>(value)));
    }

    std::string bytes_;
    Status status_;
};

/// Owns the nodes and a copy of the bytes, which the nodes' strings point into.
class TreeDecoder {
  public:
    explicit TreeDecoder(std::string_view bytes) : bytes_(bytes), rest_(bytes_) {}

    template <class Base>
    static Result<std::shared_ptr<const Base>> decode(std::string_view bytes) {
        auto decoder = std::make_shared<TreeDecoder>(bytes);
        const Base* root = nullptr;
        decoder->get(root);
        if (!root || !decoder->rest_.empty()) decoder->fail();
        TRY(std::move(decoder->status_));
        return std::shared_ptr<const Base>(std::move(decoder), root);
    }

  private:
    void fail() {
        if (status_.ok())
            status_ =
                Error(SqlState::kDataCorrupted, "a stored expression in the catalog is corrupt");
        rest_ = {};
    }
    template <class T>
    T* allocate(std::size_t count = 1) {
        T* nodes = std::pmr::polymorphic_allocator<T>(&arena_).allocate(count);
        std::uninitialized_value_construct_n(nodes, count);
        return nodes;
    }
    std::uint64_t get_number() {
        std::uint64_t number = 0;
        if (take_varint(rest_, number)) return number;
        fail();
        return 0;
    }
    /// Every list item takes at least one byte.
    std::size_t get_length() {
        const std::uint64_t length = get_number();
        if (length <= rest_.size()) return length;
        fail();
        return 0;
    }
    void get(std::string_view& text) {
        if (!take_sized(rest_, text)) fail();
    }
    template <class T>
    void get(ast::List<T>& list) {
        const std::size_t length = get_length();
        if (length == 0) return;
        const std::span items(allocate<T>(length), length);
        for (T& item : items) get(item);
        list = items;
    }
    template <class Node>
    const Node* get_node() {
        Node* node = allocate<Node>();
        get(*node);
        return node;
    }
    template <class T>
    void get(const T*& node) {
        if (status_.ok()) status_ = check_stack_depth();
        const std::uint64_t tag = status_.ok() ? get_number() : 0;
        if (tag == 0) return;
        if constexpr (IsBaseNode<T>) {
            const bool is_known = any_derived<T>([&]<class Node>(std::size_t own_tag) {
                if (tag == own_tag) node = get_node<Node>();
                return tag == own_tag;
            });
            if (!is_known) fail();
        } else {
            node = get_node<T>();
        }
    }
    template <class T>
    void get(T& value) {
        if constexpr (IsScalarField<T>)
            value = static_cast<T>(get_number());
        else
            std::apply([this](auto&... field) { (this->get(field), ...); }, tree_fields::of(value));
    }

    const std::string bytes_;
    std::string_view rest_;
    std::pmr::monotonic_buffer_resource arena_;
    Status status_;
};

}  // namespace

Result<std::string> encode_tree(const ast::Expr& root) {
    return TreeEncoder().encode(root);
}

Result<std::string> encode_tree(const ast::Statement& root) {
    return TreeEncoder().encode(root);
}

Result<std::shared_ptr<const ast::Expr>> decode_expression(std::string_view bytes) {
    return TreeDecoder::decode<ast::Expr>(bytes);
}

Result<std::shared_ptr<const ast::Statement>> decode_statement(std::string_view bytes) {
    return TreeDecoder::decode<ast::Statement>(bytes);
}

}  // namespace aerolith
