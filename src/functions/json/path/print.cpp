#include "functions/json/path/language.h"
#include "parser/jsonpath/json_path.h"
#include "types/json/json_tree.h"

namespace aerolith {

namespace {

using Kind = JsonPathKind;

/// Returns the precedence of an operator. Anything that is not an operator binds most tightly.
int priority(Kind kind) {
    switch (kind) {
        case Kind::kOr:
            return 0;
        case Kind::kAnd:
            return 1;
        case Kind::kEqual:
        case Kind::kNotEqual:
        case Kind::kLess:
        case Kind::kLessEqual:
        case Kind::kGreater:
        case Kind::kGreaterEqual:
        case Kind::kStartsWith:
            return 2;
        case Kind::kAdd:
        case Kind::kSubtract:
            return 3;
        case Kind::kMultiply:
        case Kind::kDivide:
        case Kind::kModulo:
            return 4;
        case Kind::kPlus:
        case Kind::kMinus:
            return 5;
        default:
            return 6;
    }
}

class Printer {
  public:
    Printer(const JsonPathTree& tree, std::string& out) : tree_(tree), out_(out) {}

    /// If `enclose` is true, operator expressions are printed in parentheses.
    void print(std::uint32_t number, bool enclose) {
        for (bool behind = false; number; number = tree_.nodes[number].next) {
            one(tree_.nodes[number], behind, behind || enclose);
            behind = true;
        }
    }

  private:
    void one(const JsonPathNode& node, bool behind, bool enclose) {
        switch (node.kind) {
            case Kind::kNull:
                out_ += "null";
                return;
            case Kind::kTrue:
                out_ += "true";
                return;
            case Kind::kFalse:
                out_ += "false";
                return;
            case Kind::kNumber:
                out_ += node.next ? '(' + node.text + ')' : node.text;
                return;
            case Kind::kVariable:
                out_ += '$';
                [[fallthrough]];
            case Kind::kString:
                return append_json_string(node.text, out_);
            case Kind::kRoot:
                out_ += '$';
                return;
            case Kind::kCurrent:
                out_ += '@';
                return;
            case Kind::kLast:
                out_ += "last";
                return;
            case Kind::kKey:
                if (behind) out_ += '.';
                return append_json_string(node.text, out_);
            case Kind::kAnyKey:
                out_ += behind ? ".*" : "*";
                return;
            case Kind::kAnyElement:
                out_ += "[*]";
                return;
            case Kind::kElements:
                return subscripts(node);
            case Kind::kLevels:
                return levels(node);
            case Kind::kMethod:
                return method(node);
            case Kind::kFilter:
                return around("?(", node, ")");
            case Kind::kNot:
                return around("!(", node, ")");
            case Kind::kIsUnknown:
                return around("(", node, ") is unknown");
            case Kind::kExists:
                return around("exists (", node, ")");
            default:
                break;
        }
        if (enclose) out_ += '(';
        operation(node);
        if (enclose) out_ += ')';
    }

    void around(std::string_view before, const JsonPathNode& node, std::string_view after) {
        out_ += before;
        print(node.left, false);
        out_ += after;
    }

    void operand(std::uint32_t number, const JsonPathNode& of) {
        print(number, priority(tree_.nodes[number].kind) <= priority(of.kind));
    }

    void operation(const JsonPathNode& node) {
        if (node.kind == Kind::kPlus || node.kind == Kind::kMinus) {
            out_ += path_operator_text(node.kind);
            return operand(node.left, node);
        }
        operand(node.left, node);
        out_ += ' ';
        if (node.kind != Kind::kLikeRegex) {
            out_ += path_operator_text(node.kind);
            out_ += ' ';
            return operand(node.right, node);
        }
        out_ += "like_regex ";
        append_json_string(node.text, out_);
        if (!node.right) return;
        out_ += " flag \"";
        constexpr std::string_view kLetters = "ismxq";
        for (std::size_t i = 0; i < kLetters.size(); ++i)
            if (node.right & 1u << i) out_ += kLetters[i];
        out_ += '"';
    }

    void subscripts(const JsonPathNode& node) {
        out_ += '[';
        for (std::uint32_t at = node.left; at; at = tree_.nodes[at].next) {
            if (at != node.left) out_ += ',';
            print(tree_.nodes[at].left, false);
            if (!tree_.nodes[at].right) continue;
            out_ += " to ";
            print(tree_.nodes[at].right, false);
        }
        out_ += ']';
    }

    void levels(const JsonPathNode& node) {
        auto level = [](std::uint32_t number) {
            return number == kLastLevel ? "last" : std::to_string(number);
        };
        out_ += ".**";
        if (node.left == 0 && node.right == kLastLevel) return;
        out_ += '{' + level(node.left);
        if (node.left != node.right) out_ += " to " + level(node.right);
        out_ += '}';
    }

    void method(const JsonPathNode& node) {
        out_ += '.' + node.text + '(';
        print(node.left, false);
        if (node.right) out_ += ',';
        print(node.right, false);
        out_ += ')';
    }

    const JsonPathTree& tree_;
    std::string& out_;
};

}  // namespace

std::string_view path_operator_text(JsonPathKind kind) {
    switch (kind) {
        case Kind::kAnd:
            return "&&";
        case Kind::kOr:
            return "||";
        case Kind::kEqual:
            return "==";
        case Kind::kNotEqual:
            return "!=";
        case Kind::kLess:
            return "<";
        case Kind::kLessEqual:
            return "<=";
        case Kind::kGreater:
            return ">";
        case Kind::kGreaterEqual:
            return ">=";
        case Kind::kPlus:
        case Kind::kAdd:
            return "+";
        case Kind::kMinus:
        case Kind::kSubtract:
            return "-";
        case Kind::kMultiply:
            return "*";
        case Kind::kDivide:
            return "/";
        case Kind::kModulo:
            return "%";
        default:
            return "starts with";
    }
}

void print_json_path(const JsonPathTree& tree, std::string& out) {
    if (!tree.lax) out += "strict ";
    Printer(tree, out).print(tree.root, true);
}

}  // namespace aerolith
