/** The names under which finished sentences are passed around. */
const TEXTS = new Set(['message', 'problem', 'trouble', 'summary', 'title', 'markdown']);
const STRING_METHODS =
  /^(includes|startsWith|endsWith|indexOf|lastIndexOf|search|match|matchAll|replace|replaceAll|split|slice|substring)$/;

function isText(node) {
  switch (node?.type) {
    case 'Identifier':
      return TEXTS.has(node.name);
    case 'MemberExpression':
      return !node.computed && isText(node.property);
    case 'ChainExpression':
      return isText(node.expression);
    case 'LogicalExpression':
      return isText(node.left);
    case 'CallExpression': {
      const {
        callee,
        arguments: [first],
      } = node;
      if (/^(trim|toLowerCase|toUpperCase)$/.test(callee.property?.name)) return isText(callee.object);
      return callee.name === 'messageOf' || (callee.name === 'String' && first?.name === 'error');
    }
    default:
      return false;
  }
}

/** A text that is written in the code, or a constant. */
const isWording = (node) =>
  node.type === 'TemplateLiteral' ||
  (typeof node.value === 'string' && node.value !== '') ||
  /^[A-Z_]+$/.test(node.name);

/** Refuses code that searches, compares or rewrites a message, because a change of wording would then change behaviour. */
export const noReadingMessages = {
  meta: {
    type: 'problem',
    messages: {
      read: 'Do not search or rewrite a finished message. Pass the fact as data, such as a code or a remedy.',
    },
  },
  create(context) {
    const refuse = (node) => context.report({ node, messageId: 'read' });
    return {
      'CallExpression[callee.type="MemberExpression"]'(node) {
        const { object, property } = node.callee;
        const [first] = node.arguments;
        const isLengthLimit = property.name === 'slice' && first?.value === 0 && node.arguments[1]?.operator !== '-';
        if (STRING_METHODS.test(property.name) && isText(object) && !isLengthLimit) refuse(node);
        if (/^(test|exec)$/.test(property.name) && isText(first)) refuse(node);
      },
      'BinaryExpression[operator=/^[!=]==?$/]'(node) {
        if ((isText(node.left) && isWording(node.right)) || (isText(node.right) && isWording(node.left))) refuse(node);
      },
      SwitchStatement(node) {
        if (isText(node.discriminant)) refuse(node);
      },
    };
  },
};
