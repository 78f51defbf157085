"use strict";
(() => {
  // node_modules/preact/dist/preact.mjs
  var n;
  var t;
  var r;
  var i;
  var f;
  var u;
  var o;
  var e;
  var l;
  var c;
  var a;
  var s;
  var h = /* @__PURE__ */ Symbol.for("pv");
  var p = {};
  var y = [];
  var v = /^m(i|n|o|s|text|space)$/;
  var w = Array.isArray;
  var d = y.slice;
  var _ = Object.assign;
  function g(n3) {
    n3 && n3.parentNode && n3.remove();
  }
  function k(n3, t4, r4) {
    var i4, f5, u4, o5 = {}, e4 = arguments.length;
    for (u4 in t4) "key" == u4 ? i4 = t4[u4] : "ref" == u4 && "function" != typeof n3 ? f5 = t4[u4] : o5[u4] = t4[u4];
    return e4 > 2 && (o5.children = e4 > 3 ? d.call(arguments, 2) : r4), m(n3, o5, i4, f5, null);
  }
  function m(r4, i4, f5, u4, o5) {
    var e4 = { type: r4, props: i4, key: f5, ref: u4, __k: null, __: null, __b: 0, __e: null, __c: null, constructor: h, __v: o5 || ++t, __i: -1, __u: 0 };
    return !o5 && n.vnode && n.vnode(e4), e4;
  }
  function $(n3) {
    return n3.children;
  }
  function x(n3, t4) {
    this.props = n3, this.context = t4, this.__g = 0;
  }
  function S(n3, t4) {
    if (null != t4) {
      for (var r4; t4 < n3.__k.length; t4++) if ((r4 = n3.__k[t4]) && r4.__e) return r4.__e;
      if ("function" != typeof n3.type || n3.props.__P) return null;
    }
    return n3.__ && S(n3.__, n3.__i + 1);
  }
  function C(t4) {
    (8 & t4.__g || (t4.__g |= 8, i.push(t4), u++)) && f == n.debounceRendering || ((f = n.debounceRendering) || queueMicrotask)(j);
  }
  function j() {
    try {
      for (var t4, r4, e4, l4, c4, a5, s4, p4 = 1; i.length; ) if (n.__k && n.__k(), i.length > p4 && i.sort(o), t4 = i.shift(), p4 = i.length, t4 && 8 & t4.__g && (c4 = t4.__P) && (l4 = (r4 = t4.__v).__e, a5 = [], s4 = [], (e4 = _({ constructor: h }, r4)).__v = r4.__v + 1, n.vnode && n.vnode(e4), N(c4, e4, r4, t4.__n, c4.namespaceURI, 32 & r4.__u ? [l4] : null, a5, l4 || S(r4), 32 & r4.__u, s4), e4.__v = r4.__v, e4.__.__k[e4.__i] = e4, B(a5, e4, s4), r4.__ = r4.__e = null, e4.__e != l4)) for (; (e4 = e4.__) && e4.__c && !e4.props.__P; ) e4.__e = null, e4.__k.some(function(n3) {
        return n3 && (e4.__e = n3.__e);
      });
    } finally {
      (u = i.length) && (f || queueMicrotask)(j);
    }
  }
  function L(n3, t4, r4, i4, f5, u4, o5, e4, l4, c4, a5) {
    var s4, h4, v4, d4, _6, g4, k4, b4 = i4.__k || y;
    for (w(t4) || (t4 = [t4]), l4 = H(r4, t4, b4, l4, g4 = t4.length), s4 = 0; s4 < g4; s4++) null != (v4 = r4.__k[s4]) && (h4 = ~v4.__i && b4[v4.__i] || p, v4.__i = s4, k4 = N(n3, v4, h4, f5, u4, o5, e4, l4, c4, a5), d4 = v4.__e, (h4.ref != v4.ref || 8 & h4.__u) && (h4.ref && E(h4.ref, null, v4, h4), v4.ref && a5.push(v4.ref, v4.__c || d4, v4)), _6 = _6 || d4, !(4 & v4.__u) || v4.__v && l4 && l4 == h4.__e && "function" == typeof v4.type ? "function" == typeof v4.type && void 0 !== k4 ? l4 = k4 : d4 && (l4 = d4.nextSibling) : l4 = I(v4, l4, n3, !h4.__v), h4.__ && (h4.__ = h4.__e = null), v4.__u &= -21);
    return r4.__e = _6, l4;
  }
  function H(n3, t4, r4, i4, f5) {
    var u4, o5, e4, l4, c4, a5, s4, p4, y5, v4 = r4.length, d4 = v4, _6 = 0, g4 = 0, k4 = n3.__k = Array(f5);
    for (u4 = 0; u4 < f5; u4++) null != (o5 = t4[u4]) && "boolean" != typeof o5 && "function" != typeof o5 ? ("object" != typeof o5 || o5.constructor === String ? o5 = k4[u4] = m(null, o5) : w(o5) ? o5 = k4[u4] = m($, { children: o5 }) : o5.constructor === h && o5.__b ? o5 = k4[u4] = m(o5.type, o5.props, o5.key, o5.ref, o5.__v) : k4[u4] = o5, l4 = u4 + _6, o5.__ = n3, o5.__b = n3.__b + 1, e4 = null, ~(c4 = o5.__i = A(o5, r4, l4, d4)) && (d4--, (e4 = r4[c4]) && (e4.__u |= 2)), e4 && e4.__v ? (o5.__u |= 16, c4 == l4 - 1 ? _6-- : c4 == l4 + 1 ? _6++ : c4 != l4 && (c4 > l4 ? _6-- : _6++, g4 = 1)) : (~c4 || (f5 > v4 ? _6-- : f5 < v4 && _6++), "function" != typeof o5.type && (o5.__u |= 4))) : k4[u4] = null;
    if (g4) {
      for (a5 = [], s4 = [], u4 = 0; u4 < f5; u4++) if ((o5 = k4[u4]) && 16 & o5.__u) {
        for (_6 = 0, p4 = a5.length; _6 < p4; ) a5[y5 = _6 + p4 >> 1] < o5.__i ? _6 = y5 + 1 : p4 = y5;
        a5[_6] = o5.__i, s4[u4] = _6 + 1;
      }
      for (_6 = a5.length; u4--; ) s4[u4] && (s4[u4] == _6 ? _6-- : k4[u4].__u |= 4);
    }
    if (d4) for (u4 = 0; u4 < v4; u4++) !(e4 = r4[u4]) || 2 & e4.__u || (e4.__e == i4 && (i4 = S(e4)), F(e4, e4));
    return i4;
  }
  function I(n3, t4, r4, i4) {
    var f5, u4, o5, e4, l4;
    if ("function" == typeof n3.type) {
      if (n3.props.__P) return t4;
      if (f5 = n3.__k) for (u4 = 0; u4 < f5.length; u4++) (o5 = f5[u4]) && (o5.__ = n3, t4 = I(o5, t4, r4, false));
      return t4;
    }
    for (t4 && !t4.parentNode && (t4 = S(n3)) && !t4.parentNode && (t4 = null), e4 = n3.__e, l4 = t4; l4 && 8 == l4.nodeType; ) l4 = l4.nextSibling;
    for (e4 != l4 && (!i4 && r4.moveBefore && e4.parentNode ? r4.moveBefore(e4, t4) : r4.insertBefore(e4, t4 || null)), t4 = e4; (t4 = t4 && t4.nextSibling) && 8 == t4.nodeType && !t4.data.startsWith("$s"); ) ;
    return t4;
  }
  function A(n3, t4, r4, i4) {
    var f5, u4 = n3.key, o5 = n3.type, e4 = t4[r4], l4 = e4 && !(2 & e4.__u);
    if (null === e4 && null == u4 || l4 && u4 == e4.key && o5 == e4.type) return r4;
    if (i4 > (l4 ? 1 : 0)) {
      for (f5 = r4 - 1; f5 >= 0; f5--) if ((e4 = t4[f5]) && !(2 & e4.__u) && u4 == e4.key && o5 == e4.type) return f5;
      for (f5 = r4 + 1; f5 < t4.length; f5++) if ((e4 = t4[f5]) && !(2 & e4.__u) && u4 == e4.key && o5 == e4.type) return f5;
    }
    return -1;
  }
  function O(n3, t4, r4) {
    null == r4 && (r4 = ""), "-" == t4[0] ? n3.setProperty(t4, r4) : n3[t4] = r4;
  }
  function P(n3, t4, r4, i4, f5) {
    var u4, o5;
    if ("style" == t4) if ("string" == typeof r4) n3.style.cssText = r4;
    else {
      if ("string" == typeof i4 && (n3.style.cssText = i4 = ""), i4) for (t4 in i4) r4 && t4 in r4 || O(n3.style, t4);
      if (r4) for (t4 in r4) i4 && r4[t4] === i4[t4] || O(n3.style, t4, r4[t4]);
    }
    else if ("o" == t4[0] && "n" == t4[1]) "function" != typeof r4 && (r4 = null), (n3.__e || (n3.__e = {}))[t4] = r4, r4 && "function" == typeof i4 || (o5 = a[t4] || (a[t4] = T(t4)), (n3.__a || (n3.__a = {}))[t4] = c, u4 = t4 != (t4 = t4.replace(l, "$1")), (t4 = t4.slice(2))[0] < "a" && (t4 = t4.toLowerCase()), r4 ? n3.addEventListener(t4, o5, u4) : n3.removeEventListener(t4, o5, u4));
    else {
      if ("http://www.w3.org/2000/svg" == f5) t4 = t4.replace(/xlink(H|:h)/, "h").replace(/sName$/, "s");
      else if ("width" != t4 && "height" != t4 && "href" != t4 && "list" != t4 && "form" != t4 && "tabIndex" != t4 && "download" != t4 && "rowSpan" != t4 && "colSpan" != t4 && "role" != t4 && "popover" != t4 && t4 in n3) try {
        return void (n3[t4] = null == r4 ? "" : r4);
      } catch (n4) {
      }
      if ("function" == typeof r4) return;
      null == r4 || false === r4 && "-" != t4[4] ? n3.removeAttribute(t4) : n3.setAttribute(t4, "popover" == t4 && 1 == r4 ? "" : r4);
    }
  }
  function T(t4) {
    return function(r4) {
      var i4 = this.__e;
      if (i4) {
        if (i4 = i4[t4], null == r4[e]) r4[e] = c++;
        else if (r4[e] < this.__a[t4]) return;
        return i4(n.event ? n.event(r4) : r4);
      }
    };
  }
  function N(t4, r4, i4, f5, u4, o5, e4, l4, c4, a5) {
    var s4, p4, v4, w4, d4, k4, b4, m5, M2, C4, j4, H2, I2, q2, A4, O4, P4, T3, N2 = r4.type;
    if (r4.constructor !== h) return null;
    128 & i4.__u && (c4 = 32 & i4.__u, s4 = i4.__c.__z) && (r4.__u |= c4, p4 = o5 = [], 8 == s4.nodeType ? l4 = V(s4, o5) : o5.push(s4), l4 = o5[0] || l4), (s4 = n.__b) && s4(r4);
    n: if ("function" == typeof N2) {
      v4 = e4.length;
      try {
        if (m5 = r4.props, M2 = (s4 = N2.prototype) && s4.render, C4 = (s4 = N2.contextType) && f5[s4.__c], j4 = s4 ? C4 ? C4.props.value : s4.__ : f5, (w4 = i4.__c) ? (r4.__c = w4, 2 & w4.__g && (w4.__g |= 1)) : (M2 ? r4.__c = w4 = new N2(m5, j4) : (r4.__c = w4 = new x(m5, j4), w4.constructor = N2, w4.render = G), C4 && C4.sub(w4), w4.state || (w4.state = {}), w4.__n = f5, w4.__g |= 8, w4.__h = [], w4.__k = []), M2 && (w4.__s || (w4.__s = w4.state), N2.getDerivedStateFromProps && (w4.__s == w4.state && (w4.__s = _({}, w4.__s)), _(w4.__s, N2.getDerivedStateFromProps(m5, w4.__s)))), d4 = w4.props, k4 = w4.state, w4.__v = r4, i4.__c) {
          if (m5 !== d4 && M2 && !N2.getDerivedStateFromProps && w4.componentWillReceiveProps && w4.componentWillReceiveProps(m5, j4), r4.__v == i4.__v && !(8 & w4.__g) || !(4 & w4.__g) && w4.shouldComponentUpdate && false === w4.shouldComponentUpdate(m5, w4.__s, j4)) {
            r4.__v != i4.__v && (w4.props = m5, w4.state = w4.__s, w4.__g &= -9), r4.__e = i4.__e, r4.__k = i4.__k, r4.__k.some(function(n3) {
              n3 && (n3.__ = r4);
            }), y.push.apply(w4.__h, w4.__k), w4.__k = [], w4.__h.length && e4.push(w4), l4 = S(i4);
            break n;
          }
          w4.componentWillUpdate && w4.componentWillUpdate(m5, w4.__s, j4), M2 && w4.componentDidUpdate && w4.__h.push(function() {
            w4.componentDidUpdate(d4, k4, b4);
          });
        } else M2 && !N2.getDerivedStateFromProps && w4.componentWillMount && w4.componentWillMount(), M2 && w4.componentDidMount && w4.__h.push(w4.componentDidMount);
        w4.context = j4, w4.props = m5, w4.__P = t4, w4.__g &= -5, H2 = n.__r, I2 = M2 ? 1 : 25;
        do {
          w4.__g &= -9, H2 && H2(r4), s4 = w4.render(w4.props, w4.state = w4.__s, w4.context);
        } while (8 & w4.__g && --I2);
        M2 && (y.push.apply(w4.__h, w4.__k), w4.__k = []), w4.state = w4.__s, w4.getChildContext && (f5 = _({}, f5, w4.getChildContext())), M2 && i4.__c && w4.getSnapshotBeforeUpdate && (b4 = w4.getSnapshotBeforeUpdate(d4, k4)), q2 = s4 && s4.type === $ && null == s4.key ? s4.props.children : s4, m5.__P && (s4 = l4, u4 = (t4 = m5.__P).namespaceURI, c4 = o5 = null, i4.props && i4.props.__P != t4 && (i4.__k.some(function(n3) {
          n3 && F(n3, n3);
        }), i4.__k = null), l4 = i4.__k && S(i4, 0)), l4 = L(t4, q2, r4, i4, f5, u4, o5, e4, l4, c4, a5), m5.__P && (r4.__e = null, l4 = s4), r4.__u &= -161, p4 && p4.some(g), w4.__h.length && e4.push(w4), 1 & w4.__g && (w4.__g &= -4);
      } catch (t5) {
        if (e4.length = v4, r4.__v = null, c4 || o5) if (t5 && t5.then) {
          if (r4.__u |= 128 | c4, o5) {
            for (~(P4 = o5.indexOf(l4 || void 0)) || (P4 = o5.length); (T3 = o5[P4 - 1]) && 8 == T3.nodeType; ) P4--;
            for (; P4 < o5.length; P4++) if (T3 = o5[P4]) if (o5[P4] = null, A4) {
              if (T3 == O4) break;
            } else {
              if (8 != T3.nodeType) break;
              T3.data.startsWith("$s") && (O4 = V(A4 = T3));
            }
          }
          if (!A4) {
            for (; l4 && 8 == l4.nodeType && l4.nextSibling; ) l4 = l4.nextSibling;
            A4 = l4;
          }
          (s4 = V(A4 = r4.__c.__z || (r4.__c.__z = A4))) ? (r4.__e = A4, l4 = s4) : r4.__e = l4, l4 = l4 && l4.nextSibling;
        } else o5 && o5.some(g);
        else r4.__e = i4.__e;
        r4.__k || (r4.__k = i4.__k || []), r4.__k.some(function(n3) {
          n3 && (n3.__ = r4);
        }), t5 && t5.then || z(r4), (s4 = i4.__c) && s4.__v != r4 && ((r4.__c = s4).__v = r4), n.__e(t5, r4, i4);
      }
    } else l4 = r4.__e = D(i4.__e, r4, i4, f5, u4, o5, e4, c4, a5, t4);
    return (s4 = n.diffed) && s4(r4), l4;
  }
  function V(n3, t4) {
    if (n3 && 8 == n3.nodeType && n3.data.startsWith("$s")) for (var r4 = 1; n3 = n3.nextSibling; ) {
      if (8 == n3.nodeType) {
        if (n3.data.startsWith("$s")) r4++;
        else if (n3.data.startsWith("/$s") && !--r4) return n3;
      }
      t4 && t4.push(n3);
    }
  }
  function z(n3) {
    n3 && (n3.__c && (n3.__c.__g |= 4), n3.__k && n3.__k.some(z));
  }
  function B(t4, r4, i4) {
    for (var f5 = 0; f5 < i4.length; ) E(i4[f5++], i4[f5++], i4[f5++]);
    n.__c && n.__c(r4, t4), t4.some(function(r5) {
      try {
        t4 = r5.__h, r5.__h = [], t4.some(function(n3) {
          n3.call(r5);
        });
      } catch (t5) {
        n.__e(t5, r5.__v);
      }
    });
  }
  function D(t4, r4, i4, f5, u4, o5, e4, l4, c4, a5) {
    var s4, h4, y5, w4, _6, k4, b4, m5, M2 = i4.props || p, $2 = r4.props, x4 = r4.type;
    if ("svg" == x4 ? u4 = "http://www.w3.org/2000/svg" : "math" == x4 ? u4 = "http://www.w3.org/1998/Math/MathML" : u4 || (u4 = "http://www.w3.org/1999/xhtml"), o5) {
      for (s4 = 0; s4 < o5.length; s4++) if ((_6 = o5[s4]) && (x4 ? _6.localName == x4 : 3 == _6.nodeType)) {
        t4 = _6, o5[s4] = null;
        break;
      }
    }
    if (!t4) {
      if (m5 = a5.ownerDocument || document, !x4) return m5.createTextNode($2);
      t4 = m5.createElementNS(u4, x4, $2.is ? $2 : a5), l4 && (n.__m && n.__m(r4, o5), l4 = false), o5 = null;
    }
    if (x4) {
      if (a5 = "template" == x4 && t4.content || t4, o5 = "textarea" == x4 && null != $2.defaultValue ? null : o5 && d.call(a5.childNodes), !l4 && o5) for (M2 = {}, s4 = 0; s4 < t4.attributes.length; s4++) M2[(_6 = t4.attributes[s4]).name] = _6.value;
      for (s4 in M2) _6 = M2[s4], "dangerouslySetInnerHTML" == s4 ? y5 = _6 : "children" == s4 || s4 in $2 || "value" == s4 && "defaultValue" in $2 || "checked" == s4 && "defaultChecked" in $2 || P(t4, s4, null, _6, u4);
      for (s4 in $2) _6 = $2[s4], "children" == s4 ? w4 = _6 : "dangerouslySetInnerHTML" == s4 ? h4 = _6 : "value" == s4 ? k4 = _6 : "checked" == s4 ? b4 = _6 : l4 && "function" != typeof _6 || M2[s4] === _6 || P(t4, s4, _6, M2[s4], u4);
      h4 ? (l4 || y5 && (h4.__html == y5.__html || h4.__html == t4.innerHTML) || (t4.innerHTML = h4.__html), r4.__k = []) : (y5 && (t4.textContent = ""), ("foreignObject" == x4 || "http://www.w3.org/1998/Math/MathML" == u4 && v.test(x4)) && (u4 = "http://www.w3.org/1999/xhtml"), L(a5, w4, r4, i4, f5, u4, o5, e4, o5 ? o5[0] : i4.__k && S(i4, 0), l4, c4), o5 && o5.some(g)), l4 && "textarea" != x4 || (s4 = "value", "progress" == x4 && null == k4 ? t4.removeAttribute(s4) : null == k4 || k4 === t4[s4] && ("progress" != x4 || k4) || P(t4, s4, k4, M2[s4], u4), s4 = "checked", null != b4 && b4 != t4[s4] && P(t4, s4, b4, M2[s4], u4));
    } else M2 === $2 || l4 && t4.data == $2 || (t4.data = $2);
    return t4;
  }
  function E(t4, r4, i4, f5) {
    try {
      "function" == typeof t4 ? r4 ? r4.__x = t4(r4) || 1 : f5 && (f5 = f5.__c || f5.__e) && (r4 = f5.__x) && (f5.__x = null, "function" == typeof r4 ? r4() : t4(null)) : t4.current = r4;
    } catch (t5) {
      n.__e(t5, i4);
    }
  }
  function F(t4, r4, i4) {
    var f5, u4, o5, e4;
    if (n.unmount && n.unmount(t4), !(f5 = t4.ref) || f5.current && f5.current != t4.__e || E(f5, null, r4, t4), f5 = t4.__c) {
      if (f5.componentWillUnmount) try {
        f5.componentWillUnmount();
      } catch (t5) {
        n.__e(t5, r4);
      }
      f5.__P = f5.__n = null;
    }
    if (f5 = t4.__k) for (e4 = 0; e4 < f5.length; e4++) f5[e4] && F(f5[e4], r4, "function" != typeof t4.type || i4 && !t4.props.__P);
    i4 || ((f5 = t4.__c) && (f5 = f5.__z) && (u4 = V(f5, o5 = [])) && (f5 == t4.__e && o5.some(g), g(u4), g(f5)), g(t4.__e)), t4.__e = t4.__c = t4.__ = null;
  }
  function G(n3, t4, r4) {
    return this.constructor(n3, r4);
  }
  function J(t4, r4) {
    var i4, f5, u4, o5;
    n.__ && n.__(t4, r4), 9 == r4.nodeType && (r4 = r4.documentElement), f5 = (i4 = t4 && 32 & t4.__u) ? null : r4.__k, r4.__k = m($, { children: [t4] }), u4 = [], o5 = [], N(r4, r4.__k, f5 || p, p, r4.namespaceURI, f5 ? null : r4.firstChild ? d.call(r4.childNodes) : null, u4, f5 ? f5.__e : r4.firstChild, i4, o5), B(u4, r4.__k, o5), r4.__k.props.children = null;
  }
  n = { __e: function(n3, t4, r4, i4) {
    for (var f5, o5, e4; t4 = t4.__; ) if ((f5 = t4.__c) && (t4 = f5.__v) && !(1 & f5.__g)) {
      f5.__g |= 4;
      try {
        if ((e4 = (o5 = f5.constructor) && o5.getDerivedStateFromError) && f5.setState(o5.getDerivedStateFromError(n3)), f5.componentDidCatch && (f5.componentDidCatch(n3, i4 || {}), e4 = 1), e4 && 8 & f5.__g) return void (f5.__g |= 2);
      } catch (t5) {
        n3 = t5;
      }
    }
    throw u = 0, n3;
  } }, t = 0, r = function(n3) {
    return null != n3 && n3.constructor === h;
  }, x.prototype.setState = function(n3, t4) {
    var r4 = this.__s;
    r4 && r4 != this.state || (r4 = this.__s = _({}, this.state)), "function" == typeof n3 && (n3 = n3(_({}, r4), this.props)), n3 && (_(r4, n3), this.__v && (t4 && this.__k.push(t4), C(this)));
  }, x.prototype.forceUpdate = function(n3) {
    this.__v && (this.__g |= 4, n3 && this.__h.push(n3), C(this));
  }, x.prototype.render = $, i = [], u = 0, o = function(n3, t4) {
    return n3.__v.__b - t4.__v.__b;
  }, e = /* @__PURE__ */ Symbol(), l = /(PointerCapture)$|Capture$/i, c = 0, a = {}, s = 0;

  // node_modules/preact/hooks/dist/hooks.mjs
  var t2;
  var r2;
  var u2;
  var o2 = Object.is;
  var i2 = 0;
  var f2 = [];
  var c2 = [];
  var e2 = n;
  var a2 = e2.__r;
  var v2 = e2.diffed;
  var l2 = e2.__c;
  var h2 = e2.unmount;
  function m2(n3) {
    var u4 = t2++;
    e2.__h && e2.__h(r2, u4, i2 || n3), i2 = 0;
    var o5 = r2.__H || (r2.__H = { __: [], __h: [] });
    return o5.__[u4] || (o5.__[u4] = {});
  }
  function s2(n3) {
    return i2 = 1, p2(D2, n3);
  }
  function p2(n3, t4, u4) {
    var i4, f5 = m2(2);
    return f5.t = n3, f5.__c || (f5.__ = [u4 ? u4(t4) : D2(void 0, t4), function(n4) {
      var t5 = (f5.__N || f5.__)[0], r4 = f5.t(t5, n4);
      o2(t5, r4) || (f5.__N = [r4, f5.__[1]], f5.__c.setState({}));
    }], f5.__c = r2, r2.__f || (r2.__f = true, r2.shouldComponentUpdate = (i4 = r2.shouldComponentUpdate, function(n4, t5, r4) {
      var u5 = this.__H;
      if (!u5) return true;
      var f6 = false, c4 = this.props != n4;
      if (u5.__.some(function(n5) {
        n5.__N && (f6 = true, o2(n5.__[0], n5.__N[0]) || (c4 = true));
      }), i4) {
        var e4 = i4.call(this, n4, t5, r4);
        return f6 ? e4 || c4 : e4;
      }
      return !f6 || c4;
    }))), f5.__;
  }
  function y2(n3, t4) {
    var u4 = m2(3);
    !e2.__s && C2(u4.__H, t4) && (u4.__P = true, u4.__ = n3, u4.u = t4, r2.__H.__h.push(u4));
  }
  function d2(n3, t4) {
    var u4 = m2(4);
    !e2.__s && C2(u4.__H, t4) && (u4.__P = false, u4.__ = n3, u4.u = t4, r2.__h.push(u4));
  }
  function _2(n3) {
    return i2 = 5, A2(function() {
      return { current: n3 };
    }, []);
  }
  function A2(n3, t4) {
    var r4 = m2(7);
    return C2(r4.__H, t4) && (r4.__ = n3(), r4.__H = t4), r4.__;
  }
  function b(n3) {
    var t4 = m2(10), u4 = s2();
    return t4.__ = n3, r2.componentDidCatch || (r2.componentDidCatch = function(n4, r4) {
      t4.__ && t4.__(n4, r4), u4[1](n4);
    }), [u4[0], function() {
      return u4[1]();
    }];
  }
  function x2(n3) {
    for (var t4, r4 = [], u4 = function() {
      try {
        z2(t4);
      } catch (u5) {
        n3 ? e2.__e(u5, { __: (t4 = t4.__P) && t4.__v }) : (t4.__c = function() {
          throw u5;
        }, r4.push(t4));
      }
    }; t4 = c2.shift(); ) u4();
    c2 = r4;
  }
  function O2() {
    var n3;
    do {
      for (x2(1); n3 = f2.shift(); ) {
        var t4 = n3.__H;
        if (n3.__P && t4) try {
          t4.__h.some(z2), t4.__h.some(B2), t4.__h = [];
        } catch (r4) {
          t4.__h = [], e2.__e(r4, n3.__v);
        }
      }
    } while (c2.length);
  }
  e2.__k = x2, e2.__r = function(n3) {
    a2 && a2(n3);
    var u4 = n3.__c, o5 = u4.__H;
    o5 && (r2 == u4 ? u4.__h = [] : (o5.__h.some(z2), o5.__h.some(B2)), o5.__h = [], o5.__.some(function(n4) {
      n4.__N && (n4.__ = n4.__N), n4.u = n4.__N = void 0;
    })), r2 = u4, t2 = 0;
  }, e2.diffed = function(n3) {
    v2 && v2(n3);
    var t4 = n3.__c;
    t4 && t4.__H && (t4.__H.__h.length && k2(f2.push(t4)), t4.__H.__.some(function(n4) {
      n4.u && (n4.__H = n4.u);
    })), r2 = null;
  }, e2.__c = function(n3, t4) {
    t4.some(function(n4) {
      try {
        n4.__h.some(z2), n4.__h = n4.__h.filter(function(n5) {
          return !n5.__ || B2(n5);
        });
      } catch (t5) {
        n4.__h = [function() {
          throw t5;
        }];
      }
    }), l2 && l2(n3, t4);
  }, e2.unmount = function(n3) {
    h2 && h2(n3);
    var t4, r4, u4 = n3.__c;
    u4 && u4.__H && (u4.__H.__.some(function(u5) {
      try {
        if (u5.__P && u5.__c) {
          if (void 0 === r4) {
            for (r4 = n3.__; r4 && (!r4.__c || !r4.__c.__P); ) r4 = r4.__;
            r4 = r4 && r4.__c;
          }
          u5.__P = r4, k2(c2.push(u5));
        } else z2(u5);
      } catch (n4) {
        t4 = n4;
      }
    }), u4.__H = void 0, t4 && e2.__e(t4, u4.__v));
  };
  var P2 = "function" == typeof requestAnimationFrame;
  function g2(n3) {
    var t4 = function() {
      clearTimeout(r4), P2 && cancelAnimationFrame(u4), setTimeout(n3);
    }, r4 = setTimeout(t4, 35), u4 = P2 && requestAnimationFrame(t4);
  }
  function k2(n3) {
    1 != n3 && u2 == e2.requestAnimationFrame || ((u2 = e2.requestAnimationFrame) || g2)(O2);
  }
  function z2(n3) {
    var t4 = n3.__c;
    "function" == typeof t4 && (n3.__c = void 0, t4());
  }
  function B2(n3) {
    n3.__c = n3.__();
  }
  function C2(n3, t4) {
    return !n3 || n3.length != t4.length || t4.some(function(t5, r4) {
      return !o2(t5, n3[r4]);
    });
  }
  function D2(n3, t4) {
    return "function" == typeof t4 ? t4(n3) : t4;
  }

  // node_modules/@preact/signals-core/dist/signals-core.module.js
  var i3 = /* @__PURE__ */ Symbol.for("preact-signals");
  function t3() {
    if (!(e3 > 1)) {
      var i4, t4 = false;
      !(function() {
        var i5 = c3;
        c3 = void 0;
        while (void 0 !== i5) {
          var t5 = i5.S;
          if (t5.v === i5.v) {
            for (var n4 = t5.t; void 0 !== n4; n4 = n4.x) if (n4.i === i5.i) n4.i = t5.i;
          }
          i5 = i5.o;
        }
      })();
      while (void 0 !== v3) {
        var n3 = v3;
        v3 = void 0;
        h3++;
        while (void 0 !== n3) {
          var r4 = n3.u;
          n3.u = void 0;
          n3.f &= -3;
          if (!(8 & n3.f) && w2(n3)) try {
            n3.c();
          } catch (n4) {
            if (!t4) {
              i4 = n4;
              t4 = true;
            }
          }
          n3 = r4;
        }
      }
      h3 = 0;
      e3--;
      if (t4) throw i4;
    } else e3--;
  }
  function n2(i4) {
    if (e3 > 0) return i4();
    u3 = ++s3;
    e3++;
    try {
      return i4();
    } finally {
      t3();
    }
  }
  var r3;
  var o3 = void 0;
  function f3(i4) {
    var t4 = o3, n3 = r3;
    o3 = void 0;
    r3 = void 0;
    try {
      return i4();
    } finally {
      o3 = t4;
      r3 = n3;
    }
  }
  var v3 = void 0;
  var e3 = 0;
  var h3 = 0;
  var s3 = 0;
  var u3 = 0;
  var c3 = void 0;
  var a3 = 0;
  function d3(i4) {
    if (void 0 !== o3) {
      var t4 = i4.n;
      if (void 0 === t4 || t4.t !== o3) {
        t4 = { i: 0, S: i4, p: o3.s, n: void 0, t: o3, e: void 0, x: void 0, r: t4 };
        if (void 0 !== o3.s) o3.s.n = t4;
        o3.s = t4;
        i4.n = t4;
        if (32 & o3.f) i4.S(t4);
        return t4;
      } else if (-1 === t4.i) {
        t4.i = 0;
        if (void 0 !== t4.n) {
          t4.n.p = t4.p;
          if (void 0 !== t4.p) t4.p.n = t4.n;
          t4.p = o3.s;
          t4.n = void 0;
          o3.s.n = t4;
          o3.s = t4;
        }
        return t4;
      }
    }
  }
  function l3(i4, t4) {
    this.v = i4;
    this.i = 0;
    this.n = void 0;
    this.t = void 0;
    this.l = 0;
    this.W = null == t4 ? void 0 : t4.watched;
    this.Z = null == t4 ? void 0 : t4.unwatched;
    this.name = null == t4 ? void 0 : t4.name;
  }
  l3.prototype.brand = i3;
  l3.prototype.h = function() {
    return true;
  };
  l3.prototype.S = function(i4) {
    var t4 = this, n3 = this.t;
    if (n3 !== i4 && void 0 === i4.e) {
      i4.x = n3;
      this.t = i4;
      if (void 0 !== n3) n3.e = i4;
      else f3(function() {
        var i5;
        null == (i5 = t4.W) || i5.call(t4);
      });
    }
  };
  l3.prototype.U = function(i4) {
    var t4 = this;
    if (void 0 !== this.t) {
      var n3 = i4.e, r4 = i4.x;
      if (void 0 !== n3) {
        n3.x = r4;
        i4.e = void 0;
      }
      if (void 0 !== r4) {
        r4.e = n3;
        i4.x = void 0;
      }
      if (i4 === this.t) {
        this.t = r4;
        if (void 0 === r4) f3(function() {
          var i5;
          null == (i5 = t4.Z) || i5.call(t4);
        });
      }
    }
  };
  l3.prototype.subscribe = function(i4) {
    var t4 = this;
    return x3(function() {
      var n3 = t4.value;
      f3(function() {
        return i4(n3);
      });
    }, { name: "sub" });
  };
  l3.prototype.valueOf = function() {
    return this.value;
  };
  l3.prototype.toString = function() {
    return this.value + "";
  };
  l3.prototype.toJSON = function() {
    return this.value;
  };
  l3.prototype.peek = function() {
    var i4 = this;
    return f3(function() {
      return i4.value;
    });
  };
  Object.defineProperty(l3.prototype, "value", { get: function() {
    var i4 = d3(this);
    if (void 0 !== i4) i4.i = this.i;
    return this.v;
  }, set: function(i4) {
    if (i4 !== this.v) {
      if (h3 > 100) throw new Error("Cycle detected");
      !(function(i5) {
        if (0 !== e3 && 0 === h3) {
          if (i5.l !== u3) {
            i5.l = u3;
            c3 = { S: i5, v: i5.v, i: i5.i, o: c3 };
          }
        }
      })(this);
      this.v = i4;
      this.i++;
      a3++;
      e3++;
      try {
        for (var n3 = this.t; void 0 !== n3; n3 = n3.x) n3.t.N();
      } finally {
        t3();
      }
    }
  } });
  function y3(i4, t4) {
    return new l3(i4, t4);
  }
  function w2(i4) {
    for (var t4 = i4.s; void 0 !== t4; t4 = t4.n) if (t4.S.i !== t4.i || !t4.S.h() || t4.S.i !== t4.i) return true;
    return false;
  }
  function b2(i4) {
    for (var t4 = i4.s; void 0 !== t4; t4 = t4.n) {
      var n3 = t4.S.n;
      if (void 0 !== n3) t4.r = n3;
      t4.S.n = t4;
      t4.i = -1;
      if (void 0 === t4.n) {
        i4.s = t4;
        break;
      }
    }
  }
  function _3(i4) {
    var t4 = i4.s, n3 = void 0;
    while (void 0 !== t4) {
      var r4 = t4.p;
      if (-1 === t4.i) {
        t4.S.U(t4);
        if (void 0 !== r4) r4.n = t4.n;
        if (void 0 !== t4.n) t4.n.p = r4;
      } else n3 = t4;
      t4.S.n = t4.r;
      if (void 0 !== t4.r) t4.r = void 0;
      t4 = r4;
    }
    i4.s = n3;
  }
  function j2(i4, t4) {
    l3.call(this, void 0, t4);
    this.x = i4;
    this.s = void 0;
    this.g = a3 - 1;
    this.f = 4;
  }
  j2.prototype = new l3();
  j2.prototype.h = function() {
    this.f &= -3;
    if (1 & this.f) return false;
    if (32 == (36 & this.f)) return true;
    this.f &= -5;
    if (this.g === a3) return true;
    this.g = a3;
    this.f |= 1;
    if (this.i > 0 && !w2(this)) {
      this.f &= -2;
      return true;
    }
    var i4 = o3;
    try {
      b2(this);
      o3 = this;
      var t4 = this.x();
      if (16 & this.f || this.v !== t4 || 0 === this.i) {
        this.v = t4;
        this.f &= -17;
        this.i++;
      }
    } catch (i5) {
      this.v = i5;
      this.f |= 16;
      this.i++;
    }
    o3 = i4;
    _3(this);
    this.f &= -2;
    return true;
  };
  j2.prototype.S = function(i4) {
    if (void 0 === this.t) {
      this.f |= 36;
      for (var t4 = this.s; void 0 !== t4; t4 = t4.n) t4.S.S(t4);
    }
    l3.prototype.S.call(this, i4);
  };
  j2.prototype.U = function(i4) {
    if (void 0 !== this.t) {
      l3.prototype.U.call(this, i4);
      if (void 0 === this.t) {
        this.f &= -33;
        for (var t4 = this.s; void 0 !== t4; t4 = t4.n) t4.S.U(t4);
      }
    }
  };
  j2.prototype.N = function() {
    if (!(2 & this.f)) {
      this.f |= 6;
      for (var i4 = this.t; void 0 !== i4; i4 = i4.x) i4.t.N();
    }
  };
  Object.defineProperty(j2.prototype, "value", { get: function() {
    if (1 & this.f) throw new Error("Cycle detected");
    var i4 = d3(this);
    this.h();
    if (void 0 !== i4) i4.i = this.i;
    if (16 & this.f) throw this.v;
    return this.v;
  } });
  function p3(i4, t4) {
    return new j2(i4, t4);
  }
  function O3(i4) {
    var n3 = i4.j;
    i4.j = void 0;
    if ("function" == typeof n3) {
      e3++;
      var r4 = o3;
      o3 = void 0;
      try {
        n3();
      } catch (t4) {
        i4.x = void 0;
        i4.f &= -2;
        i4.f |= 8;
        m3(i4);
        throw t4;
      } finally {
        o3 = r4;
        t3();
      }
    }
  }
  function m3(i4) {
    for (var t4 = i4.s; void 0 !== t4; t4 = t4.n) t4.S.U(t4);
    i4.s = void 0;
    O3(i4);
  }
  function g3(i4) {
    if (o3 !== this) throw new Error("Out-of-order effect");
    _3(this);
    o3 = i4;
    this.f &= -2;
    try {
      if (8 & this.f) m3(this);
    } finally {
      t3();
    }
  }
  function S2(i4, t4) {
    this.x = i4;
    this.j = void 0;
    this.s = void 0;
    this.u = void 0;
    this.f = 32;
    this.name = null == t4 ? void 0 : t4.name;
    if (r3) r3.push(this);
  }
  S2.prototype.c = function() {
    var i4 = this.S();
    try {
      if (8 & this.f) return;
      if (void 0 === this.x) return;
      var t4 = this.x();
      if ("function" == typeof t4) this.j = t4;
    } finally {
      i4();
    }
  };
  S2.prototype.S = function() {
    if (1 & this.f) throw new Error("Cycle detected");
    this.f |= 1;
    this.f &= -9;
    O3(this);
    b2(this);
    e3++;
    var i4 = o3;
    o3 = this;
    return g3.bind(this, i4);
  };
  S2.prototype.N = function() {
    if (!(2 & this.f)) {
      this.f |= 2;
      this.u = v3;
      v3 = this;
    }
  };
  S2.prototype.d = function() {
    this.x = void 0;
    this.f |= 8;
    if (!(1 & this.f)) m3(this);
  };
  S2.prototype.dispose = function() {
    this.d();
  };
  function x3(i4, t4) {
    var n3 = new S2(i4, t4);
    try {
      n3.c();
    } catch (i5) {
      n3.d();
      throw i5;
    }
    var r4 = n3.d.bind(n3);
    r4[Symbol.dispose] = r4;
    return r4;
  }

  // node_modules/@preact/signals/dist/signals.module.js
  var m4;
  var y4;
  var _4;
  var b3 = "undefined" != typeof window && !!window.__PREACT_SIGNALS_DEVTOOLS__;
  var w3 = [];
  x3(function() {
    m4 = this.N;
  })();
  function k3(n3, i4) {
    n[n3] = i4.bind(null, n[n3] || function() {
    });
  }
  function A3(n3) {
    if (_4) {
      var i4 = _4;
      _4 = void 0;
      i4();
    }
    _4 = n3 && n3.S();
  }
  function q(n3) {
    var i4 = this, r4 = n3.data, t4 = useSignal(r4);
    t4.name = "ReactiveDom";
    t4.value = r4;
    var e4 = A2(function() {
      var n4 = i4, r5 = i4.__v;
      while (r5 = r5.__) if (r5.__c) {
        r5.__c.__$f |= 4;
        break;
      }
      var f5 = p3(function() {
        var n5 = t4.value.value;
        return 0 === n5 ? 0 : true === n5 ? "" : n5 || "";
      }), e5 = p3(function() {
        return !Array.isArray(f5.value) && !r(f5.value);
      }), u5 = x3(function() {
        this.N = C3;
        if (e5.value) {
          var i5 = f5.value;
          if (n4.__v && n4.__v.__e && 3 === n4.__v.__e.nodeType) n4.__v.__e.data = i5;
        }
      }), a6 = i4.__$u.d;
      i4.__$u.d = function() {
        u5();
        a6.call(this);
      };
      return [e5, f5];
    }, []), u4 = e4[0], a5 = e4[1];
    return u4.value ? a5.peek() : a5.value;
  }
  q.displayName = "ReactiveTextNode";
  Object.defineProperties(l3.prototype, { constructor: { configurable: true, value: k($, null).constructor }, type: { configurable: true, value: q }, props: { configurable: true, get: function() {
    var n3 = this;
    return { data: { get value() {
      return n3.value;
    } } };
  } }, __b: { configurable: true, value: 1 } });
  k3("__b", function(n3, i4) {
    A3();
    y4 = void 0;
    if ("string" == typeof i4.type) {
      var r4, t4 = i4.props;
      for (var o5 in t4) if ("children" !== o5) {
        var f5 = t4[o5];
        if (f5 instanceof l3) {
          if (!r4) i4.__np = r4 = {};
          r4[o5] = f5;
          t4[o5] = f5.peek();
        }
      }
    }
    n3(i4);
  });
  k3("__r", function(n3, r4) {
    n3(r4);
    if (r4.type !== $) {
      A3();
      var t4, o5 = r4.__c;
      if (o5) {
        o5.__$f &= -2;
        if (void 0 === (t4 = o5.__$u)) o5.__$u = t4 = (function(n4, i4) {
          var r5;
          x3(function() {
            r5 = this;
          }, { name: i4 });
          r5.c = n4;
          return r5;
        })(/* @__PURE__ */ (function(n4) {
          return function() {
            var i4;
            if (b3) null == (i4 = this.y) || i4.call(this);
            n4.__$f |= 1;
            n4.setState({});
          };
        })(o5), "function" == typeof r4.type ? r4.type.displayName || r4.type.name : "");
      }
      y4 = o5;
      A3(t4);
    }
  });
  k3("__e", function(n3, i4, r4, t4) {
    A3();
    y4 = void 0;
    n3(i4, r4, t4);
  });
  k3("diffed", function(n3, i4) {
    A3();
    y4 = void 0;
    var r4;
    if ("string" == typeof i4.type && (r4 = i4.__e)) {
      var t4 = i4.__np, o5 = i4.props, f5 = r4.U;
      if (f5) for (var e4 in f5) {
        var u4 = f5[e4];
        if (!(void 0 === u4 || t4 && e4 in t4)) {
          u4.d();
          f5[e4] = void 0;
        }
      }
      if (t4) {
        if (!f5) {
          f5 = {};
          r4.U = f5;
        }
        for (var a5 in t4) {
          var c4 = f5[a5], v4 = t4[a5];
          if (void 0 === c4) {
            c4 = S3(r4, a5, v4, o5);
            f5[a5] = c4;
          } else c4.o(v4, o5);
        }
      }
    }
    n3(i4);
  });
  function S3(n3, i4, r4, t4) {
    var o5 = i4 in n3 && void 0 === n3.ownerSVGElement, f5 = y3(r4);
    return { o: function(n4, i5) {
      f5.value = n4;
      t4 = i5;
    }, d: x3(function() {
      this.N = C3;
      var r5 = f5.value.value;
      if (t4[i4] !== r5) {
        t4[i4] = r5;
        if (o5) n3[i4] = r5;
        else if (null != r5 && (false !== r5 || "-" === i4[4])) n3.setAttribute(i4, r5);
        else n3.removeAttribute(i4);
      }
    }) };
  }
  k3("unmount", function(n3, i4) {
    if ("string" == typeof i4.type) {
      var r4 = i4.__e;
      if (r4) {
        var t4 = r4.U;
        if (t4) {
          r4.U = void 0;
          for (var o5 in t4) {
            var f5 = t4[o5];
            if (f5) f5.d();
          }
        }
      }
      var e4 = i4.__np;
      if (e4) {
        var u4 = i4.props;
        for (var a5 in e4) u4[a5] = e4[a5];
      }
      i4.__np = void 0;
    } else {
      var c4 = i4.__c;
      if (c4) {
        c4.__$f |= 8;
        var v4 = c4.__$u;
        if (v4) {
          c4.__$u = void 0;
          v4.d();
        }
        var s4 = c4.__$m;
        if (s4) {
          c4.__$m = void 0;
          var l4;
          while (l4 = s4.pop()) if (l4[Symbol.dispose]) l4[Symbol.dispose]();
        }
      }
    }
    n3(i4);
  });
  k3("__k", function(n3) {
    return f3(n3);
  });
  k3("__h", function(n3, i4, r4, t4) {
    if (t4 < 3) i4.__$f |= 2;
    n3(i4, r4, t4);
  });
  x.prototype.shouldComponentUpdate = function(n3, i4) {
    if (this.__R) return true;
    var r4 = this.__$u, t4 = r4 && void 0 !== r4.s;
    for (var o5 in i4) return true;
    if (this.__f || "boolean" == typeof this.u && true === this.u) {
      var f5 = 2 & this.__$f;
      if (!(t4 || f5 || 4 & this.__$f)) return true;
      if (1 & this.__$f) return true;
    } else {
      if (!(t4 || 4 & this.__$f)) return true;
      if (3 & this.__$f) return true;
    }
    for (var e4 in n3) if ("__source" !== e4 && n3[e4] !== this.props[e4]) return true;
    for (var u4 in this.props) if (!(u4 in n3)) return true;
    return false;
  };
  function useSignal(n3, i4) {
    return A2(function() {
      return y3(n3, i4);
    }, []);
  }
  var F2 = function(n3) {
    queueMicrotask(function() {
      queueMicrotask(n3);
    });
  };
  function j3() {
    n2(function() {
      var n3;
      while (n3 = w3.shift()) m4.call(n3);
    });
  }
  function C3() {
    if (1 === w3.push(this)) (n.requestAnimationFrame || F2)(j3);
  }

  // data/json.ts
  var Exact = class {
    constructor(text2) {
      this.text = text2;
    }
    text;
    toString() {
      return this.text;
    }
    valueOf() {
      return Number(this.text);
    }
  };
  var isNumber = (value) => typeof value === "number" || value instanceof Exact;
  var isInteger = (value) => isNumber(value) && /^-?\d+$/.test(String(value));
  var isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Exact);
  var NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
  var WORDS = [
    ["true", true],
    ["false", false],
    ["null", null]
  ];
  function parse(text2, keep = "all") {
    let at = 0;
    const fail = (wanted) => {
      const lines = text2.slice(0, at).split("\n");
      throw new Error(
        `Invalid JSON in line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}: expected ${wanted}.`
      );
    };
    const peek = () => {
      while (text2[at] === " " || text2[at] === "\n" || text2[at] === "	" || text2[at] === "\r") at++;
      return text2[at];
    };
    const take = (mark) => peek() === mark && ++at > 0;
    const string = () => {
      if (peek() !== '"') fail("a name in double quotes");
      const start = at++;
      while (at < text2.length && text2[at] !== '"') at += text2[at] === "\\" ? 2 : 1;
      try {
        return JSON.parse(text2.slice(start, ++at));
      } catch {
        at = start;
        return fail("a string that ends on its line and has valid escapes");
      }
    };
    const items = (end, read2) => {
      if (take(end)) return;
      do
        read2();
      while (take(","));
      if (!take(end)) fail(`a comma or ${end}`);
    };
    const scalar = () => {
      NUMBER.lastIndex = at;
      const digits = NUMBER.exec(text2)?.[0];
      if (digits) {
        at += digits.length;
        const number = Number(digits);
        const isKept = keep === "all" ? String(number) === digits : Math.abs(number) <= Number.MAX_SAFE_INTEGER;
        return isKept ? number : new Exact(digits);
      }
      const [word, meaning] = WORDS.find(([word2]) => text2.startsWith(word2, at)) ?? fail("a value");
      at += word.length;
      return meaning;
    };
    const value = () => {
      if (peek() === '"') return string();
      if (take("[")) {
        const list = [];
        items("]", () => list.push(value()));
        return list;
      }
      if (!take("{")) return scalar();
      const object = /* @__PURE__ */ Object.create(null);
      items("}", () => {
        const key = string();
        if (!take(":")) fail("a colon");
        object[key] = value();
      });
      return object;
    };
    const result = value();
    if (peek() !== void 0) fail("the end");
    return result;
  }
  function parseObject(text2, what) {
    const value = parse(text2);
    if (!isObject(value)) throw new Error(`${what} must be a JSON object, such as {"key": "value"}.`);
    return value;
  }
  var jsonScalar = (value) => value instanceof Exact ? value.text : JSON.stringify(value);
  var members = (object) => Object.entries(object).filter(([, value]) => value !== void 0);
  function stringify(value, scalar = jsonScalar) {
    if (Array.isArray(value)) return `[${value.map((item) => stringify(item, scalar)).join(", ")}]`;
    if (!isObject(value)) return scalar(value);
    return `{${members(value).map(([key, item]) => `${JSON.stringify(key)}: ${stringify(item, scalar)}`).join(", ")}}`;
  }
  function pretty(value, indent = "") {
    const line = stringify(value), inner = `${indent}  `;
    if (line.length <= (indent ? 60 : 2)) return line;
    if (Array.isArray(value))
      return value.every(isNumber) ? line : `[
${value.map((item) => inner + pretty(item, inner)).join(",\n")}
${indent}]`;
    if (!isObject(value)) return line;
    const lines = members(value).map(([key, item]) => `${inner}${JSON.stringify(key)}: ${pretty(item, inner)}`);
    return `{
${lines.join(",\n")}
${indent}}`;
  }
  function preview(value, room = 160) {
    let text2 = "";
    const write = (item) => {
      if (!Array.isArray(item) && !isObject(item)) {
        text2 += jsonScalar(typeof item === "string" ? item.slice(0, room) : item);
        return;
      }
      const isList = Array.isArray(item);
      text2 += isList ? "[" : "{";
      for (const [place, [key, part]] of Object.entries(isList ? item.slice(0, room) : item).entries()) {
        if (text2.length > room) return;
        text2 += (place ? ", " : "") + (isList ? "" : `${key}: `);
        write(part);
      }
      text2 += isList ? "]" : "}";
    };
    if (typeof value === "string") text2 = value;
    else if (value !== void 0) write(value);
    return text2.length > room ? `${text2.slice(0, room)}\u2026` : text2;
  }

  // state.ts
  var STORAGE_PREFIX = `vecext${new URL("..", location.href).pathname.slice(0, -1)}.`;
  function stored(place, name, initial = "") {
    const text2 = y3(initial);
    const tryTo = (use) => {
      try {
        use(window[place]);
      } catch {
      }
    };
    tryTo((storage) => {
      text2.value = storage.getItem(STORAGE_PREFIX + name) ?? initial;
    });
    text2.subscribe(
      (value) => tryTo(
        (storage) => value === initial ? storage.removeItem(STORAGE_PREFIX + name) : storage.setItem(STORAGE_PREFIX + name, value)
      )
    );
    return text2;
  }
  var apiKey = stored("sessionStorage", "key");
  var refusal = y3(void 0);
  var darkSystem = matchMedia("(prefers-color-scheme: dark)");
  var isSystemDark = y3(darkSystem.matches);
  darkSystem.addEventListener("change", () => {
    isSystemDark.value = darkSystem.matches;
  });
  var chosenTheme = stored("localStorage", "theme");
  var theme = p3(() => chosenTheme.value || (isSystemDark.value ? "dark" : "light"));
  x3(() => {
    document.documentElement.dataset.theme = theme.value;
  });
  function switchTheme() {
    const wantsDark = theme.value === "light";
    chosenTheme.value = wantsDark === isSystemDark.value ? "" : wantsDark ? "dark" : "light";
  }
  var colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();
  var IDLE_AFTER_MS = 5 * 6e4;
  var isWatched = y3(true);
  var idleTimer = 0;
  function noteActivity() {
    isWatched.value = !document.hidden;
    clearTimeout(idleTimer);
    idleTimer = setTimeout(() => {
      isWatched.value = false;
    }, IDLE_AFTER_MS);
  }
  for (const event of ["visibilitychange", "pointermove", "pointerdown", "keydown", "wheel"])
    document.addEventListener(event, noteActivity, { passive: true });
  noteActivity();

  // api.ts
  var apiRoot = new URL("..", location.href).href.replace(/\/$/, "");
  var ApiError = class extends Error {
    constructor(status, message) {
      super(message);
      this.status = status;
    }
    status;
  };
  var UNREACHABLE = "The server does not answer. Check that vecextd is running.";
  var credentials = () => apiKey.value ? { "api-key": apiKey.value } : {};
  function failure(status, body) {
    let text2 = body.startsWith("<") ? "" : body.slice(0, 500);
    try {
      text2 = JSON.parse(body).status.error ?? text2;
    } catch {
    }
    if (status === 401) refusal.value = text2;
    text2 = text2.replace(/^(Wrong input|Bad request|Not found): /, "").replace(/^Validation error in [\w ]+: \[(.*)\]$/s, "$1");
    return new ApiError(status, text2 || `The server answered with the status ${status}.`);
  }
  async function exchange(method, path, body, signal) {
    try {
      const headers = { "content-type": "application/json", ...credentials() };
      const response = await fetch(apiRoot + path, { method, headers, body, signal, cache: "no-store" });
      return { status: response.status, text: await response.text() };
    } catch (error) {
      throw signal?.aborted ? error : new ApiError(0, UNREACHABLE);
    }
  }
  async function text(method, path, body, signal) {
    const answer = await exchange(method, path, body === void 0 ? void 0 : stringify(body), signal);
    if (answer.status >= 400) throw failure(answer.status, answer.text);
    return answer.text;
  }
  async function call(method, path, body, signal) {
    return parse(await text(method, path, body, signal), "figures").result;
  }
  var get = (path, signal) => call("GET", path, void 0, signal);
  async function read(path, body, signal) {
    const { result, time } = parse(await text("POST", path, body, signal));
    return { result, time: Number(time) };
  }
  async function collectionNames(signal) {
    const { collections } = await get("/collections", signal);
    return collections.map(({ name }) => name).sort(new Intl.Collator("en", { numeric: true }).compare);
  }
  function transfer(path, form, progress, signal) {
    return new Promise((resolve, reject) => {
      const request = new XMLHttpRequest();
      request.open(form ? "POST" : "GET", apiRoot + path);
      request.responseType = "blob";
      for (const [name, value] of Object.entries(credentials())) request.setRequestHeader(name, value);
      (form ? request.upload : request).onprogress = (event) => progress(event.loaded, event.total);
      request.onload = async () => request.status < 400 ? resolve(request.response) : reject(failure(request.status, await request.response.text()));
      request.onerror = () => reject(new ApiError(0, UNREACHABLE));
      request.onabort = () => reject(signal?.reason);
      let isSent = false;
      if (form)
        request.upload.onload = () => {
          isSent = true;
        };
      signal?.addEventListener("abort", () => isSent || request.abort());
      request.send(form);
    });
  }

  // access.ts
  var access = y3("r");
  async function learnAccess() {
    await get("/issues");
    access.value = apiKey.value ? claimedAccess(apiKey.value) ?? await probedAccess() : "m";
  }
  function claimedAccess(key) {
    const [, claims, signature] = key.split(".");
    if (!claims || !signature) return void 0;
    try {
      const octets = Uint8Array.from(
        atob(claims.replaceAll("-", "+").replaceAll("_", "/")),
        (letter) => letter.charCodeAt(0)
      );
      return JSON.parse(new TextDecoder().decode(octets)).access ?? "m";
    } catch {
      return void 0;
    }
  }
  var isToken = () => claimedAccess(apiKey.value) !== void 0;
  async function probedAccess() {
    try {
      await get("/profiler/slow_requests?limit=1");
      return "m";
    } catch (error) {
      if (error instanceof ApiError && error.status === 403) return "r";
      throw error;
    }
  }
  function may(need, collection) {
    const given = access.value;
    if (!Array.isArray(given)) return given === "m" || need === "globalRead" || need === "readAll";
    const level = given.find((entry) => entry.collection === collection)?.access;
    if (need === "readAll") return level === "r" || level === "rw";
    if (need === "pointsWrite") return level === "prw" || level === "rw";
    return need === "write" && level === "rw";
  }
  var LACKS = {
    globalRead: "This needs a key that can read all collections.",
    manage: "This needs a key with full access.",
    readAll: "This needs a key that can read more than the points.",
    pointsWrite: "This needs a key that can change points.",
    write: "This needs a key that can change the collection."
  };
  var lack = (need, collection) => may(need, collection) ? void 0 : LACKS[need];
  var accessLabel = () => Array.isArray(access.value) ? "Limited access" : access.value === "m" ? "Full access" : "Read only";

  // address.ts
  var hash = y3(location.hash);
  addEventListener("hashchange", () => {
    hash.value = location.hash;
  });
  function decode(part) {
    try {
      return decodeURIComponent(part);
    } catch {
      return part;
    }
  }
  var address = p3(() => {
    const [path = "", ...query2] = hash.value.replace(/^#\/?/, "").split("?");
    const parameters = Object.fromEntries(new URLSearchParams(query2.join("?")));
    return { parts: path.split("/").filter(Boolean).map(decode), parameters };
  });
  function link(parts, parameters = {}) {
    const query2 = String(
      new URLSearchParams(Object.entries(parameters).flatMap(([name, value]) => value ? [[name, value]] : []))
    );
    return `#/${parts.map(encodeURIComponent).join("/")}${query2 && `?${query2}`}`;
  }
  var collectionLink = (name, tab = "points", parameters = {}) => link(["collections", name, tab], parameters);
  function go(target) {
    location.hash = target;
    hash.value = location.hash;
  }
  var linkWith = (changes) => link(address.value.parts, { ...address.value.parameters, ...changes });
  var change = (changes) => go(linkWith(changes));

  // data/format.ts
  var grouped = new Intl.NumberFormat("en");
  var count = (value) => grouped.format(value);
  var plural = (value, noun, nouns = `${noun}s`) => `${count(value)} ${value === 1 ? noun : nouns}`;
  var percent = (share) => `${Number((share * 100).toFixed(1))}%`;
  var sum = (values) => values.reduce((total2, value) => total2 + (value ?? 0), 0);
  var rounded = (value) => value >= 100 ? count(Math.round(value)) : String(Number(value.toPrecision(value < 1 ? 2 : 3)));
  function bytes(value) {
    const power = Math.min(4, Math.floor(Math.log10(Math.max(value, 1)) / 3));
    return `${rounded(value / 1e3 ** power)} ${["B", "kB", "MB", "GB", "TB"][power]}`;
  }
  function duration(seconds) {
    if (seconds < 1) return `${rounded(seconds * 1e3)} ms`;
    if (seconds < 120) return `${rounded(seconds)} s`;
    if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
    return seconds < 172800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86400)} days`;
  }
  var moment = (time) => new Date(time.endsWith("Z") ? time : `${time}Z`).toLocaleString(void 0, {
    dateStyle: "medium",
    timeStyle: "medium"
  });
  var shortId = (id) => typeof id === "string" ? `${id.slice(0, 4)}\u2026${id.slice(-4)}` : String(id);
  var messageOf = (error) => error instanceof Error ? error.message : String(error);

  // node_modules/preact/jsx-runtime/dist/jsxRuntime.mjs
  var f4 = /* @__PURE__ */ Symbol.for("pv");
  var o4 = 0;
  function a4(t4, e4, n3, u4, a5, i4) {
    e4 || (e4 = {});
    var c4, l4, p4 = e4;
    if ("ref" in p4 && "function" != typeof t4) for (l4 in p4 = {}, e4) "ref" == l4 ? c4 = e4[l4] : p4[l4] = e4[l4];
    var s4 = { type: t4, props: p4, key: n3, ref: c4, __k: null, __: null, __b: 0, __e: null, __c: null, constructor: f4, __v: --o4, __i: -1, __u: 0 };
    return (a5 || i4) && (s4.__source = a5, s4.__self = i4), n.vnode && n.vnode(s4), s4;
  }

  // parts/icon.tsx
  var PATHS = {
    collections: "M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0",
    search: "M11 4a7 7 0 1 0 0 14 7 7 0 0 0 0-14M16 16l5 5",
    console: "M5 7l5 5-5 5M13 18h7",
    snapshots: "M3 4h18v5H3zM5 9v11h14V9M10 13h4",
    node: "M2 12h4l3-8 6 16 3-8h4",
    cluster: "M9 3h6v6H9zM2 15h6v6H2zM16 15h6v6h-6zM12 9v3M5 15v-3h14v3",
    points: "M3 5h18v14H3zM3 10h18M9 10v9",
    indexes: "M12 3l9 5-9 5-9-5zM3 12l9 5 9-5M3 16l9 5 9-5",
    settings: "M3 7h18M3 17h18M8 4v6M16 14v6",
    map: "M4 3v17h17M9 14h1v1H9zM12 8h1v1h-1zM17 12h1v1h-1zM18 5h1v1h-1z",
    plus: "M12 5v14M5 12h14",
    minus: "M5 12h14",
    close: "M6 6l12 12M18 6L6 18",
    check: "M5 13l4 4L19 7",
    trash: "M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13M10 11v5M14 11v5",
    edit: "M4 20l1-5L16 4l4 4L9 19zM14 6l4 4",
    copy: "M9 9h11v11H9zM5 15H4V4h11v1",
    upload: "M12 15V4M7 9l5-5 5 5M4 15v5h16v-5",
    download: "M12 4v11M7 10l5 5 5-5M4 15v5h16v-5",
    refresh: "M20 12a8 8 0 1 1-3-6.2L20 9M20 4v5h-5",
    recover: "M3 12a9 9 0 1 0 3-6.7L3 8M3 3v5h5M12 8v4l3 2",
    left: "M15 6l-6 6 6 6",
    right: "M9 6l6 6-6 6",
    filter: "M3 5h18l-7 8v7l-4-2v-5z",
    alias: "M3 4h8l10 10-7 7L3 11zM7.5 8h.01",
    key: "M8 11a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9M11.5 12.5L20 4M16 8l3 3",
    theme: "M20 14A8.5 8.5 0 1 1 10 4a7 7 0 0 0 10 10",
    alert: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18M12 8v5M12 16h.01",
    play: "M7 4l13 8-13 8z",
    fit: "M4 9V4h5M15 4h5v5M20 15v5h-5M9 20H4v-5"
  };
  var Icon = ({ name }) => /* @__PURE__ */ a4("svg", { class: "icon", viewBox: "0 0 24 24", "aria-hidden": "true", children: /* @__PURE__ */ a4("path", { d: PATHS[name] }) });

  // parts/toasts.tsx
  var toasts = y3([]);
  var lastId = 0;
  function toast(text2, tone = "good") {
    const id = ++lastId;
    toasts.value = [...toasts.value.filter((old) => old.text !== text2).slice(-2), { id, text: text2, tone }];
    setTimeout(
      () => {
        toasts.value = toasts.value.filter((old) => old.id !== id);
      },
      tone === "bad" ? 12e3 : 4e3
    );
  }
  function Toasts() {
    const list = _2(null);
    d2(() => {
      list.current?.togglePopover?.(false);
      list.current?.togglePopover?.(true);
    }, [toasts.value]);
    return /* @__PURE__ */ a4("div", { class: "toasts", popover: "manual", role: "status", ref: list, children: toasts.value.map(({ id, text: text2, tone }) => /* @__PURE__ */ a4("div", { class: `toast ${tone}`, children: [
      /* @__PURE__ */ a4(Icon, { name: tone === "good" ? "check" : "alert" }),
      /* @__PURE__ */ a4("span", { children: text2 })
    ] }, id)) });
  }

  // hooks.ts
  var REST_FACTOR = 10;
  var RETRY_MS = 1e4;
  function useLoad(load2, inputs, pause) {
    const [state, setState] = s2({ isLoading: true });
    const [round2, setRound] = s2(0);
    d2(() => {
      const control = new AbortController(), { signal } = control;
      const run = async () => {
        const start = performance.now();
        let wait = pause ? RETRY_MS : 0;
        try {
          const data = await load2(signal);
          if (!signal.aborted) setState({ data, isLoading: false });
          wait = pause?.(data) ?? 0;
        } catch (error) {
          if (!signal.aborted) setState(({ data }) => ({ data, error: messageOf(error), isLoading: false }));
        }
        if (wait) whenWatched(Math.max(wait, Math.min(REST_FACTOR * (performance.now() - start), 6e4)), signal, run);
      };
      run();
      setState((old) => old.isLoading ? old : { data: old.data, isLoading: true });
      return () => control.abort();
    }, [...inputs, round2]);
    return { ...state, reload: () => setRound((old) => old + 1) };
  }
  function whenWatched(milliseconds, signal, run) {
    if (signal.aborted) return;
    let wasAway = false;
    const cancel = () => {
      clearTimeout(timer);
      unsubscribe();
      signal.removeEventListener("abort", cancel);
    };
    const start = () => {
      cancel();
      run();
    };
    const timer = setTimeout(() => wasAway || start(), milliseconds);
    const unsubscribe = isWatched.subscribe((isHere) => {
      if (!isHere) wasAway = true;
      else if (wasAway) start();
    });
    signal.addEventListener("abort", cancel);
  }
  function useAction() {
    const [state, setState] = s2({ isBusy: false });
    const control = _2(void 0);
    y2(() => () => control.current?.abort(), []);
    const run = async (work) => {
      control.current?.abort();
      control.current = new AbortController();
      const { signal } = control.current;
      setState({ isBusy: true });
      try {
        await work(signal);
        if (!signal.aborted) setState({ isBusy: false });
      } catch (error) {
        if (!signal.aborted) setState({ isBusy: false, error: messageOf(error) });
        else if (error instanceof ApiError) toast(error.message, "bad");
      }
    };
    return { ...state, run, forget: () => state.error && setState({ isBusy: false }) };
  }
  function useTitle(title) {
    y2(() => {
      document.title = `${title} \xB7 vecext`;
    }, [title]);
  }

  // parts/controls.tsx
  function Button({ children, icon, label, kind, blocked, disabled, isBusy, submits, onClick }) {
    const [isWorking, setWorking] = s2(false);
    const busy = isBusy || isWorking;
    const click = async (event) => {
      if (blocked || busy) event.preventDefault();
      if (blocked) toast(blocked, "note");
      if (blocked || busy) return;
      try {
        const work = onClick?.();
        if (work instanceof Promise) setWorking(true);
        await work;
      } catch (error) {
        toast(messageOf(error), "bad");
      }
      setWorking(false);
    };
    return /* @__PURE__ */ a4(
      "button",
      {
        type: submits ? "submit" : "button",
        class: `button ${kind ?? ""} ${children ? "" : "square"}`,
        title: blocked ?? label,
        "aria-label": label,
        "aria-disabled": Boolean(blocked),
        "aria-busy": Boolean(busy),
        disabled,
        onClick: click,
        children: [
          icon && /* @__PURE__ */ a4(Icon, { name: icon }),
          children && /* @__PURE__ */ a4("span", { children })
        ]
      }
    );
  }
  function Field({ label, hint, children }) {
    return (
      // biome-ignore lint/a11y/noLabelWithoutControl: the control is among the children
      /* @__PURE__ */ a4("label", { class: "field", children: [
        /* @__PURE__ */ a4("span", { children: label }),
        children,
        hint && /* @__PURE__ */ a4("small", { children: hint })
      ] })
    );
  }
  function Input({ onChange, label, ...rest }) {
    return /* @__PURE__ */ a4(
      "input",
      {
        type: "text",
        dir: "auto",
        spellcheck: false,
        autocomplete: "off",
        "aria-label": label,
        onInput: (event) => onChange(event.currentTarget.value),
        ...rest
      }
    );
  }
  function NumberInput({ onChange, label, ...rest }) {
    return /* @__PURE__ */ a4(
      "input",
      {
        type: "number",
        min: 1,
        "aria-label": label,
        onInput: (event) => onChange(event.currentTarget.value),
        ...rest
      }
    );
  }
  function Finder({
    label,
    value,
    onChange
  }) {
    return /* @__PURE__ */ a4("div", { class: "finder", children: [
      /* @__PURE__ */ a4(Icon, { name: "search" }),
      /* @__PURE__ */ a4(Input, { label, placeholder: label, value, onChange })
    ] });
  }
  var pairs = (options) => options.map((option) => typeof option === "string" ? [option, option] : option);
  function Select({ value, options, onChange, label }) {
    return /* @__PURE__ */ a4("select", { value, "aria-label": label, onChange: (event) => onChange(event.currentTarget.value), children: pairs(options).map(([option, text2]) => /* @__PURE__ */ a4("option", { value: option, children: text2 }, option)) });
  }
  function Segments({ value, options, onChange, label }) {
    return /* @__PURE__ */ a4("fieldset", { class: "segments", "aria-label": label, children: pairs(options).map(([option, text2]) => /* @__PURE__ */ a4("button", { type: "button", "aria-pressed": option === value, onClick: () => onChange(option), children: text2 }, option)) });
  }
  function Check({
    checked,
    onChange,
    children
  }) {
    return /* @__PURE__ */ a4("label", { class: "check", children: [
      /* @__PURE__ */ a4("input", { type: "checkbox", checked, onChange: (event) => onChange(event.currentTarget.checked) }),
      /* @__PURE__ */ a4("span", { children })
    ] });
  }
  function usePages(items, size) {
    const [wanted, setPage] = s2(0);
    const page = Math.max(0, Math.min(wanted, Math.ceil(items.length / size) - 1)), start = page * size;
    const shown = items.slice(start, start + size);
    const pager = items.length > size && /* @__PURE__ */ a4("footer", { children: [
      /* @__PURE__ */ a4("span", { class: "muted grow", children: [
        count(start + 1),
        "\u2013",
        count(start + shown.length),
        " of ",
        count(items.length)
      ] }),
      /* @__PURE__ */ a4(Button, { icon: "left", label: "Previous page", disabled: page === 0, onClick: () => setPage(page - 1) }),
      /* @__PURE__ */ a4(
        Button,
        {
          icon: "right",
          label: "Next page",
          disabled: start + size >= items.length,
          onClick: () => setPage(page + 1)
        }
      )
    ] });
    return { shown, pager, rewind: () => setPage(0) };
  }
  var contains = (text2, part) => text2.toLowerCase().includes(part.trim().toLowerCase());

  // parts/code.tsx
  var COLOURED = 3e4;
  var SHOWN = 2e5;
  var TOKEN = /(^(?:#|--) .*)|("(?:[^"\\\n]|\\.)*"(?=:))|("(?:[^"\\\n]|\\.)*"|'[^'\n]*')|((?<![\w$.])-?\d+(?:\.\d+)?(?:e[+-]?\d+)?\b)|\b(true|false|null|True|False|None|from|import|for|in|curl|GET|POST|PUT|PATCH|DELETE|SELECT|FROM|WHERE|AND|OR|NOT|IS|NULL|ORDER BY|DESC|LIMIT|AS|SET|CREATE INDEX|ON|USING|WITH)\b/gm;
  var CLASSES = ["comment", "key", "string", "digits", "word"];
  function coloured(text2) {
    if (text2.length > COLOURED) return text2;
    const parts = [];
    let end = 0;
    for (const match of text2.matchAll(TOKEN)) {
      parts.push(
        text2.slice(end, match.index),
        /* @__PURE__ */ a4("span", { class: CLASSES[match.slice(1).findIndex(Boolean)], children: match[0] })
      );
      end = match.index + match[0].length;
    }
    return [...parts, text2.slice(end)];
  }
  async function copy(text2) {
    if (navigator.clipboard) await navigator.clipboard.writeText(text2);
    else {
      const fill = (event) => {
        event.clipboardData?.setData("text/plain", text2);
        event.preventDefault();
      };
      document.addEventListener("copy", fill, { once: true });
      document.execCommand("copy");
    }
    toast("Copied.");
  }
  function Code({ children }) {
    return /* @__PURE__ */ a4("div", { class: "code", children: [
      /* @__PURE__ */ a4("pre", { children: coloured(children.slice(0, SHOWN)) }),
      children.length > SHOWN && /* @__PURE__ */ a4("p", { class: "muted", children: [
        "These are the first ",
        bytes(SHOWN),
        " of ",
        bytes(children.length),
        ". Copying takes all of it."
      ] }),
      /* @__PURE__ */ a4(Button, { kind: "quiet", icon: "copy", label: "Copy", onClick: () => copy(children) })
    ] });
  }
  function Editor({ label, value, onChange, rows = 6, placeholder, area }) {
    const isPlain = value.length > COLOURED;
    const submit = (event) => {
      if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) event.currentTarget.form?.requestSubmit();
    };
    return /* @__PURE__ */ a4("div", { class: `editor ${isPlain ? "plain" : ""}`, children: /* @__PURE__ */ a4("div", { children: [
      !isPlain && /* @__PURE__ */ a4("pre", { "aria-hidden": "true", children: [
        coloured(value),
        "\n"
      ] }),
      /* @__PURE__ */ a4(
        "textarea",
        {
          ref: area,
          "aria-label": label,
          rows: isPlain ? 18 : rows,
          value,
          placeholder,
          spellcheck: false,
          autocapitalize: "off",
          onInput: (event) => onChange(event.currentTarget.value),
          onKeyDown: submit
        }
      )
    ] }) });
  }

  // parts/layout.tsx
  function PageHead({ title, about, children }) {
    useTitle(title);
    return /* @__PURE__ */ a4("header", { class: "page-head", children: [
      /* @__PURE__ */ a4("div", { children: [
        /* @__PURE__ */ a4("h1", { children: title }),
        /* @__PURE__ */ a4("p", { class: "muted", children: about })
      ] }),
      /* @__PURE__ */ a4("div", { class: "row", children })
    ] });
  }
  function Card({ title, tools, children }) {
    return /* @__PURE__ */ a4("section", { class: "card", children: [
      (title || tools) && /* @__PURE__ */ a4("header", { children: [
        title && /* @__PURE__ */ a4("h2", { children: title }),
        tools
      ] }),
      children
    ] });
  }
  var Badge = ({ tone = "plain", title, children }) => /* @__PURE__ */ a4("span", { class: `badge ${tone}`, title, children });
  var Name = ({ children }) => /* @__PURE__ */ a4("bdi", { class: "name", title: children, children });
  function Empty({ icon, title, text: text2, children }) {
    return /* @__PURE__ */ a4("div", { class: "empty", children: [
      /* @__PURE__ */ a4(Icon, { name: icon }),
      /* @__PURE__ */ a4("h3", { children: title }),
      /* @__PURE__ */ a4("p", { children: text2 }),
      children && /* @__PURE__ */ a4("div", { class: "row", children })
    ] });
  }
  function Notice({ tone = "bad", retry, children }) {
    if (!children) return null;
    return /* @__PURE__ */ a4("div", { class: `notice ${tone}`, role: tone === "bad" ? "alert" : "note", children: [
      /* @__PURE__ */ a4(Icon, { name: "alert" }),
      /* @__PURE__ */ a4("p", { children }),
      retry && /* @__PURE__ */ a4(Button, { onClick: retry, children: "Try again" })
    ] });
  }
  var Skeleton = ({ rows = 3 }) => /* @__PURE__ */ a4("div", { class: "skeleton", "aria-busy": "true", children: Array.from({ length: rows }, (_6, row) => /* @__PURE__ */ a4("i", {}, row)) });
  function Await({
    of,
    rows,
    children
  }) {
    if (of.error) return /* @__PURE__ */ a4(Notice, { retry: of.reload, children: of.error });
    return of.data === void 0 ? /* @__PURE__ */ a4(Skeleton, { rows }) : children(of.data);
  }
  function Stat({ label, note, children }) {
    return /* @__PURE__ */ a4("div", { class: "stat", children: [
      /* @__PURE__ */ a4("span", { children: label }),
      /* @__PURE__ */ a4("strong", { children: children ?? "\u2013" }),
      /* @__PURE__ */ a4("small", { children: note })
    ] });
  }
  var Meter = ({ share, label, tone = "accent" }) => share === void 0 ? /* @__PURE__ */ a4("progress", { class: tone, "aria-label": label }, "open") : /* @__PURE__ */ a4("progress", { class: tone, "aria-label": label, value: share });
  function Table({ heads, isStale, children }) {
    const classOf = (head) => `${/^~?>/.test(head) ? "number" : ""} ${head.startsWith("~") ? "wide" : ""}`;
    return /* @__PURE__ */ a4("div", { class: "scroller", "aria-busy": Boolean(isStale), children: /* @__PURE__ */ a4("table", { children: [
      /* @__PURE__ */ a4("thead", { children: /* @__PURE__ */ a4("tr", { children: heads.map(
        (head) => head ? /* @__PURE__ */ a4("th", { class: classOf(head), children: head.replace(/^~?>?/, "") }, head) : /* @__PURE__ */ a4("td", {}, head)
      ) }) }),
      /* @__PURE__ */ a4("tbody", { children })
    ] }) });
  }
  var Facts = ({ of }) => /* @__PURE__ */ a4("dl", { class: "facts", children: of.map(([name, value]) => /* @__PURE__ */ a4("div", { children: [
    /* @__PURE__ */ a4("dt", { children: name }),
    /* @__PURE__ */ a4("dd", { children: value })
  ] }, name)) });

  // parts/dialog.tsx
  function Dialog({ title, kind, onClose, children }) {
    const dialog = _2(null);
    d2(() => {
      const element = dialog.current, opener = document.activeElement;
      element?.showModal();
      element?.querySelector("input, textarea, select")?.focus();
      return () => {
        element?.close();
        if (opener instanceof HTMLElement) opener.focus();
      };
    }, []);
    const close2 = (event) => {
      if (event.target !== dialog.current) return;
      event.preventDefault();
      onClose();
    };
    const reopen = () => dialog.current?.isConnected && dialog.current.showModal();
    return /* @__PURE__ */ a4(
      "dialog",
      {
        ref: dialog,
        class: kind,
        "aria-label": title,
        onCancel: close2,
        onClose: reopen,
        onMouseDown: (event) => kind === "drawer" && close2(event),
        children: /* @__PURE__ */ a4("div", { children: [
          /* @__PURE__ */ a4("header", { children: [
            /* @__PURE__ */ a4("h2", { children: title }),
            /* @__PURE__ */ a4(Button, { kind: "quiet", icon: "close", label: "Close", onClick: onClose })
          ] }),
          children
        ] })
      }
    );
  }
  var opened = y3(void 0);
  var Dialogs = () => opened.value ?? null;
  function open(dialog) {
    opened.value = dialog;
  }
  function closeDialog() {
    opened.value = void 0;
  }
  function FormDialog({ title, verb, kind, isDangerous, disabled, stops, onSubmit, children }) {
    const action = useAction(), goesOn = action.isBusy && !stops;
    const submit = (event) => {
      event.preventDefault();
      if (action.isBusy || disabled) return;
      action.run(async (signal) => {
        await onSubmit(signal);
        if (!signal.aborted) closeDialog();
      });
    };
    return /* @__PURE__ */ a4(Dialog, { title, kind, onClose: closeDialog, children: /* @__PURE__ */ a4("form", { onSubmit: submit, onInput: action.forget, children: [
      /* @__PURE__ */ a4("div", { class: "body stack", children: [
        children,
        /* @__PURE__ */ a4(Notice, { children: action.error })
      ] }),
      /* @__PURE__ */ a4("footer", { children: [
        goesOn && /* @__PURE__ */ a4("small", { class: "grow", children: "The server goes on if you close this." }),
        /* @__PURE__ */ a4(Button, { onClick: closeDialog, children: goesOn ? "Close" : "Cancel" }),
        /* @__PURE__ */ a4(Button, { submits: true, kind: isDangerous ? "danger" : "primary", isBusy: action.isBusy, disabled, children: verb })
      ] })
    ] }) });
  }
  function Confirmation({ title, text: text2, verb, word, action }) {
    const [typed, setTyped] = s2("");
    return /* @__PURE__ */ a4(
      FormDialog,
      {
        title,
        verb,
        isDangerous: true,
        disabled: word !== void 0 && typed.trim() !== word,
        onSubmit: action,
        children: [
          /* @__PURE__ */ a4("p", { children: text2 }),
          word && /* @__PURE__ */ a4(Field, { label: `Type \u201C${word}\u201D to confirm`, children: /* @__PURE__ */ a4(Input, { value: typed, onChange: setTyped }) })
        ]
      }
    );
  }
  var confirm = (question) => open(/* @__PURE__ */ a4(Confirmation, { ...question }, question));
  var Quoted = ({ children }) => /* @__PURE__ */ a4("bdi", { class: "quoted", children });

  // snippets/curl.ts
  var quoted = (text2) => `'${text2.replaceAll("'", "'\\''")}'`;
  function curl(method, url, body, hasKey) {
    const lines = [`curl -sS ${/[[{]/.test(url) ? "--globoff " : ""}-X ${method} ${quoted(url)}`];
    if (hasKey) lines.push('-H "api-key: $QDRANT_API_KEY"');
    if (body !== void 0) {
      let end = "JSON";
      while (body.split("\n").includes(end)) end += "_";
      lines.push("-H 'Content-Type: application/json'", `--data-binary @- <<'${end}'
${body}
${end}`);
    }
    return lines.join(" \\\n  ");
  }

  // console/routes.ts
  var METHODS = {
    "/": "GET",
    "/aliases": "GET",
    "/audit/logs": "POST",
    "/cluster": "GET",
    "/cluster/metadata/keys": "GET",
    "/cluster/metadata/keys/{key}": "GET PUT DELETE",
    "/cluster/peer/{peer_id}": "DELETE",
    "/cluster/rebalance": "GET POST DELETE",
    "/cluster/recover": "POST",
    "/cluster/settings/shared_indexing": "GET PUT",
    "/cluster/snapshots": "POST",
    "/cluster/snapshots/recover": "PUT",
    "/cluster/snapshots/upload": "POST",
    "/cluster/telemetry": "GET",
    "/collections": "GET",
    "/collections/aliases": "POST",
    "/collections/{collection}": "GET PUT DELETE PATCH",
    "/collections/{collection}/aliases": "GET",
    "/collections/{collection}/cluster": "GET POST",
    "/collections/{collection}/exists": "GET",
    "/collections/{collection}/facet": "POST",
    "/collections/{collection}/index": "PUT",
    "/collections/{collection}/index/{field_name}": "DELETE",
    "/collections/{collection}/inspect/indexes": "GET",
    "/collections/{collection}/inspect/query": "POST",
    "/collections/{collection}/inspect/recall": "POST",
    "/collections/{collection}/inspect/replicas": "GET",
    "/collections/{collection}/memory": "GET",
    "/collections/{collection}/optimizations": "GET",
    "/collections/{collection}/points": "PUT POST",
    "/collections/{collection}/points/batch": "POST",
    "/collections/{collection}/points/count": "POST",
    "/collections/{collection}/points/delete": "POST",
    "/collections/{collection}/points/discover": "POST",
    "/collections/{collection}/points/discover/batch": "POST",
    "/collections/{collection}/points/payload": "PUT POST",
    "/collections/{collection}/points/payload/clear": "POST",
    "/collections/{collection}/points/payload/delete": "POST",
    "/collections/{collection}/points/query": "POST",
    "/collections/{collection}/points/query/batch": "POST",
    "/collections/{collection}/points/query/groups": "POST",
    "/collections/{collection}/points/recommend": "POST",
    "/collections/{collection}/points/recommend/batch": "POST",
    "/collections/{collection}/points/recommend/groups": "POST",
    "/collections/{collection}/points/scroll": "POST",
    "/collections/{collection}/points/search": "POST",
    "/collections/{collection}/points/search/batch": "POST",
    "/collections/{collection}/points/search/groups": "POST",
    "/collections/{collection}/points/search/matrix/offsets": "POST",
    "/collections/{collection}/points/search/matrix/pairs": "POST",
    "/collections/{collection}/points/vectors": "PUT",
    "/collections/{collection}/points/vectors/delete": "POST",
    "/collections/{collection}/points/{id}": "GET",
    "/collections/{collection}/rows": "GET POST PUT",
    "/collections/{collection}/shards": "GET PUT",
    "/collections/{collection}/shards/delete": "POST",
    "/collections/{collection}/shards/{shard_id}/cleanup": "POST",
    "/collections/{collection}/shards/{shard_id}/points": "POST",
    "/collections/{collection}/shards/{shard_id}/points/count": "POST",
    "/collections/{collection}/shards/{shard_id}/points/scroll": "POST",
    "/collections/{collection}/shards/{shard_id}/snapshot": "GET",
    "/collections/{collection}/shards/{shard_id}/snapshots": "GET POST",
    "/collections/{collection}/shards/{shard_id}/snapshots/recover": "PUT",
    "/collections/{collection}/shards/{shard_id}/snapshots/upload": "POST",
    "/collections/{collection}/shards/{shard_id}/snapshots/{snapshot_name}": "GET DELETE",
    "/collections/{collection}/snapshots": "GET POST",
    "/collections/{collection}/snapshots/recover": "PUT",
    "/collections/{collection}/snapshots/upload": "POST",
    "/collections/{collection}/snapshots/{snapshot_name}": "GET DELETE",
    "/collections/{collection}/truncate_unapplied_wal": "POST",
    "/collections/{collection}/vectors/{vector_name}": "PUT DELETE",
    "/healthz": "GET",
    "/inference/embed": "POST",
    "/issues": "GET DELETE",
    "/livez": "GET",
    "/locks": "GET POST",
    "/logger": "GET POST",
    "/metrics": "GET",
    "/profiler/slow_requests": "GET",
    "/quotas": "GET PUT",
    "/readyz": "GET",
    "/snapshots": "GET POST",
    "/snapshots/{snapshot_name}": "GET DELETE",
    "/telemetry": "GET"
  };
  var ROUTES = Object.entries(METHODS).flatMap(
    ([path, methods]) => methods.split(" ").map((method) => `${method} ${path}`)
  );
  var BODIES = {
    "PUT /collections/{collection}": { vectors: { size: 4, distance: "Cosine" } },
    "PATCH /collections/{collection}": { hnsw_config: { m: 16 } },
    "PUT /collections/{collection}/index": { field_name: "city", field_schema: "keyword" },
    "PUT /collections/{collection}/points": {
      points: [{ id: 1, vector: [0.1, 0.2, 0.3, 0.4], payload: { city: "Berlin" } }]
    },
    "POST /collections/{collection}/points": { ids: [1] },
    "POST /collections/{collection}/facet": { key: "city" },
    "POST /collections/{collection}/points/count": { exact: true },
    "POST /collections/{collection}/points/delete": { points: [1] },
    "POST /collections/{collection}/points/payload": { points: [1], payload: { city: "Berlin" } },
    "POST /collections/{collection}/points/query": { query: 1, limit: 3, with_payload: true },
    "POST /collections/{collection}/points/scroll": { limit: 3 },
    "POST /collections/{collection}/inspect/query": { query: 1, limit: 3 },
    "POST /collections/aliases": { actions: [{ create_alias: { collection_name: "docs", alias_name: "live" } }] },
    "POST /cluster/rebalance": { dry_run: true }
  };
  var exampleOf = (route) => BODIES[route];

  // console/request.ts
  var LINE = /^\s*(?:(GET|POST|PUT|PATCH|DELETE)\s+)?(.*?)\s*$/i;
  function split(line) {
    const [, method = "GET", path = ""] = LINE.exec(line) ?? [];
    return { method: method.toUpperCase(), path: `/${path.replace(/^\/+/, "")}` };
  }
  function completions(line, collections, most) {
    const typed = /\/collections\/([^/\s?]+)/.exec(line)?.[1], names = collections.map(encodeURIComponent);
    const fitting = typed === void 0 ? names.slice(0, 1) : names.includes(typed) ? [typed] : names.filter((name) => name.startsWith(typed)).slice(0, most);
    const words = line.toLowerCase().split(/\s+/);
    const filled = ROUTES.flatMap(
      (route) => !route.includes("{collection}") ? [{ line: route, route }] : (fitting.length > 0 ? fitting : [typed ?? "{collection}"]).map((name) => ({
        line: route.replace("{collection}", () => name),
        route
      }))
    );
    return filled.filter((entry) => words.every((word) => entry.line.toLowerCase().includes(word))).sort((a5, b4) => a5.line.length - b4.line.length).slice(0, most);
  }
  function isDestructive({ line, body }) {
    const { method, path } = split(line), route = path.replace(/\/*(\?.*)?$/, "");
    if (method === "GET") return false;
    if (method === "DELETE" || /\/(delete|clear|cleanup|truncate_unapplied_wal|snapshots\/recover)$/.test(route) || method === "PUT" && route.endsWith("/payload"))
      return true;
    return /\/(points\/batch|aliases|cluster)$/.test(route) && /"(delete|clear|drop|abort|overwrite)\w*"\s*:/.test(body);
  }

  // console/line.tsx
  function RequestLine({ value, onChange, onComplete }) {
    const names = useLoad(collectionNames, []), [isOpen, setOpen] = s2(false), [chosen, setChosen] = s2(-1);
    const offers = isOpen ? completions(value, names.data ?? [], 10) : [];
    const take = (offer) => {
      onComplete(offer);
      setOpen(false);
    };
    const steer = (event) => {
      const step = { ArrowDown: 1, ArrowUp: -1 }[event.key], offer = offers[chosen];
      if (step) {
        setChosen(isOpen ? Math.max(-1, Math.min(offers.length - 1, chosen + step)) : 0);
        setOpen(true);
      } else if (offer && (event.key === "Enter" || event.key === "Tab")) take(offer);
      else {
        if (event.key === "Enter" || event.key === "Escape") setOpen(false);
        return;
      }
      event.preventDefault();
    };
    return /* @__PURE__ */ a4("div", { class: "completed grow", children: [
      /* @__PURE__ */ a4(
        "input",
        {
          type: "text",
          class: "mono",
          role: "combobox",
          "aria-label": "Method and path",
          "aria-expanded": offers.length > 0,
          "aria-controls": "offers",
          "aria-activedescendant": offers[chosen] && `offer-${chosen}`,
          required: true,
          spellcheck: false,
          autocomplete: "off",
          autocapitalize: "off",
          placeholder: "Type a word, such as scroll",
          value,
          onInput: (event) => {
            onChange(event.currentTarget.value);
            setOpen(true);
            setChosen(-1);
          },
          onKeyDown: steer,
          onBlur: () => setOpen(false)
        }
      ),
      /* @__PURE__ */ a4("div", { id: "offers", role: "listbox", "aria-label": "Routes", hidden: offers.length === 0, children: offers.map((offer, place) => /* @__PURE__ */ a4(
        "div",
        {
          id: `offer-${place}`,
          class: "mono",
          role: "option",
          tabIndex: -1,
          "aria-selected": place === chosen,
          onMouseDown: (event) => {
            event.preventDefault();
            take(offer);
          },
          children: offer.line
        },
        offer.line
      )) })
    ] });
  }

  // console/page.tsx
  var history = stored("sessionStorage", "history", "[]");
  var KEPT = 30;
  var LONGEST_KEPT = 1e5;
  function remember(request) {
    if (request.body.length > LONGEST_KEPT) return;
    const others = JSON.parse(history.value).filter(
      ({ line, body }) => line !== request.line || body !== request.body
    );
    history.value = JSON.stringify([request, ...others].slice(0, KEPT));
  }
  function readable(text2) {
    try {
      return pretty(parse(text2));
    } catch {
      return text2;
    }
  }
  function History({ onChoose }) {
    const requests = JSON.parse(history.value);
    return /* @__PURE__ */ a4(
      Card,
      {
        title: "History",
        tools: /* @__PURE__ */ a4(
          Button,
          {
            kind: "quiet",
            disabled: requests.length === 0,
            onClick: () => {
              history.value = "[]";
            },
            children: "Clear"
          }
        ),
        children: /* @__PURE__ */ a4("div", { class: "body menu history", children: [
          requests.map((request) => /* @__PURE__ */ a4("button", { type: "button", class: "mono", onClick: () => onChoose(request), children: /* @__PURE__ */ a4(Name, { children: `${request.line} ${request.body.slice(0, 80).replace(/\s+/g, " ")}` }) }, request.line + request.body)),
          requests.length === 0 && /* @__PURE__ */ a4("p", { class: "muted", children: "The requests that you send from this tab appear here." })
        ] })
      }
    );
  }
  function Console() {
    const [request, setRequest] = s2(
      () => JSON.parse(history.value)[0] ?? { line: "GET /collections", body: "" }
    );
    const [example, setExample] = s2(""), [reply, setReply] = s2(), action = useAction();
    const { method, path } = split(request.line), body = method !== "GET" && request.body.trim() ? request.body : void 0;
    const send2 = () => {
      remember({ line: `${method} ${path}`, body: body ?? "" });
      action.run(async (signal) => {
        const start = performance.now(), { status, text: text2 } = await exchange(method, path, body, signal);
        setReply({
          status,
          seconds: (performance.now() - start) / 1e3,
          size: new Blob([text2]).size,
          text: readable(text2)
        });
      });
    };
    const submit = (event) => {
      event.preventDefault();
      if (action.isBusy) return;
      if (isDestructive(request))
        confirm({
          title: "Send this request?",
          verb: "Send",
          text: /* @__PURE__ */ a4($, { children: [
            /* @__PURE__ */ a4(Quoted, { children: `${method} ${path}` }),
            " can delete or replace data."
          ] }),
          action: send2
        });
      else send2();
    };
    const complete = ({ line, route }) => {
      const next = exampleOf(route) ? pretty(exampleOf(route)) : "";
      setRequest({ line, body: request.body.trim() && request.body !== example ? request.body : next });
      setExample(next);
    };
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(PageHead, { title: "Console", about: "Any request of the REST API" }),
      /* @__PURE__ */ a4("div", { class: "pair console", children: [
        /* @__PURE__ */ a4("div", { class: "stack roomy", children: [
          /* @__PURE__ */ a4(
            Card,
            {
              title: "Request",
              tools: /* @__PURE__ */ a4(
                Button,
                {
                  kind: "quiet",
                  icon: "copy",
                  onClick: () => copy(curl(method, apiRoot + path.replaceAll(" ", "%20"), body, Boolean(apiKey.value))),
                  children: "Copy as curl"
                }
              ),
              children: /* @__PURE__ */ a4("form", { class: "body stack", onSubmit: submit, children: [
                /* @__PURE__ */ a4("div", { class: "line", children: [
                  /* @__PURE__ */ a4(
                    RequestLine,
                    {
                      value: request.line,
                      onChange: (line) => setRequest({ ...request, line }),
                      onComplete: complete
                    }
                  ),
                  /* @__PURE__ */ a4(Button, { submits: true, kind: "primary", icon: "play", isBusy: action.isBusy, children: "Send" })
                ] }),
                /* @__PURE__ */ a4(
                  Editor,
                  {
                    label: "Body",
                    rows: 12,
                    value: request.body,
                    placeholder: method === "GET" ? "A GET request has no body." : "The body, as JSON",
                    onChange: (text2) => setRequest({ ...request, body: text2 })
                  }
                ),
                /* @__PURE__ */ a4("small", { children: [
                  /* @__PURE__ */ a4("kbd", { children: "\u2193" }),
                  " lists routes. ",
                  /* @__PURE__ */ a4("kbd", { children: "Ctrl Enter" }),
                  " sends."
                ] })
              ] })
            }
          ),
          /* @__PURE__ */ a4(History, { onChoose: setRequest })
        ] }),
        /* @__PURE__ */ a4(
          Card,
          {
            title: "Answer",
            tools: reply && !action.error && /* @__PURE__ */ a4($, { children: [
              /* @__PURE__ */ a4("span", { class: "muted", children: [
                duration(reply.seconds),
                " \xB7 ",
                bytes(reply.size)
              ] }),
              /* @__PURE__ */ a4(Badge, { tone: reply.status < 400 ? "good" : "bad", children: reply.status })
            ] }),
            children: action.error ? /* @__PURE__ */ a4(Notice, { children: action.error }) : reply ? /* @__PURE__ */ a4(Code, { children: reply.text }) : /* @__PURE__ */ a4(
              Empty,
              {
                icon: "console",
                title: "Nothing sent yet",
                text: "Type a part of a route and choose from the list. Common routes come with an example."
              }
            )
          }
        )
      ] })
    ] });
  }

  // data/collection.ts
  var pathOf = (name) => `/collections/${encodeURIComponent(name)}`;
  var vectorLabel = (name) => name || "default vector";
  function vectorsOf(info) {
    const { vectors = {}, sparse_vectors = {} } = info.config.params;
    const named = typeof vectors.size === "number" ? { "": vectors } : vectors;
    return [
      ...Object.entries(named).map(
        ([name, params]) => ({ kind: params.multivector_config ? "multi" : "dense", name, params })
      ),
      ...Object.entries(sparse_vectors).map(
        ([name, { modifier }]) => ({ kind: "sparse", name, hasIdf: modifier === "idf" })
      )
    ];
  }
  function targetsOf(info) {
    const scored = Object.entries(info.payload_schema).filter(([, index]) => index.params?.scoring);
    const texts = info.attached_texts ?? scored.map(([name]) => name);
    return [...vectorsOf(info), ...texts.map((name) => ({ kind: "text", name }))];
  }
  function shapeOf(target) {
    if (target.kind === "text") return "BM25";
    if (target.kind === "sparse") return target.hasIdf ? "sparse, IDF" : "sparse";
    return `${target.kind === "multi" ? "n \xD7 " : ""}${target.params.size} \xB7 ${target.params.distance}`;
  }
  function limitsOf(info) {
    const strict = info.config.strict_mode_config?.enabled ? info.config.strict_mode_config : {};
    return {
      results: strict.max_query_limit ?? Infinity,
      seconds: strict.max_timeout ?? Infinity,
      ef: strict.search_max_hnsw_ef ?? 1e3,
      mayRaiseEf: typeof strict.search_max_hnsw_ef !== "number",
      allowsExact: strict.search_allow_exact !== false
    };
  }
  var vectorIndexes = (replicas, vector) => replicas.flatMap(
    ({ shard_id, indexes }) => indexes.filter(({ kind, name }) => name === vector && (kind === "dense" || kind === "multivector")).map((index) => ({ ...index, shard_id }))
  );
  function whyExact(info, replicas, vector) {
    if (info.attached_table) return void 0;
    const indexes = vectorIndexes(replicas, vector);
    if (indexes.length === 0 || indexes.some((index) => index.is_searched)) return void 0;
    const target = vectorsOf(info).find(({ name }) => name === vector), { m: m5, payload_m } = { ...info.config.hnsw_config, ...target && "params" in target && target.params.hnsw_config }, wantsGraph = Boolean(m5 || payload_m) && info.config.optimizer_config.indexing_threshold !== 0;
    return wantsGraph && indexes.every(({ state }) => state === "ready") ? "The collection is too small for its index to be used, so searches are exact." : "The vector has no index in use, so searches are exact.";
  }
  var timeoutOf = (info, seconds = 30) => `?timeout=${Math.min(seconds, limitsOf(info).seconds)}`;
  function parseId(text2) {
    const id = text2.trim();
    if (/^\d+$/.test(id) && BigInt(id) < 2n ** 64n) return new Exact(String(BigInt(id)));
    if (/^[\da-f]{8}(-?[\da-f]{4}){3}-?[\da-f]{12}$/i.test(id)) return id;
    throw new Error("An id is a whole number from 0 to 2^64 \u2212 1, or a UUID.");
  }
  var namedVectors = (vector) => isObject(vector) ? vector : Array.isArray(vector) ? { "": vector } : {};

  // pages/node/issues.tsx
  function Row({
    issue: { description, related_collection: name, solution },
    onFixed
  }) {
    const bodies = (solution.immediate ? [solution.immediate] : solution.immediate_choice ?? []).map(
      (fix) => fix.action.body
    );
    const create = async (body) => {
      await call("PUT", `${pathOf(name)}/index?wait=true`, body);
      toast("The index is created.");
      onFixed();
    };
    return /* @__PURE__ */ a4("li", { children: [
      /* @__PURE__ */ a4("p", { class: "grow", children: bodies[0] ? /* @__PURE__ */ a4($, { children: [
        "Filters on ",
        /* @__PURE__ */ a4(Quoted, { children: bodies[0].field_name }),
        " in ",
        /* @__PURE__ */ a4(Quoted, { children: name }),
        " were slow without an index."
      ] }) : description }),
      bodies.map((body) => /* @__PURE__ */ a4(Button, { icon: "plus", blocked: lack("write", name), onClick: () => create(body), children: [
        "Create ",
        body.field_schema,
        " index"
      ] }, body.field_schema))
    ] });
  }
  function Issues() {
    const issues = useLoad(
      async (signal) => (await get("/issues", signal)).issues,
      [],
      () => 15e3
    );
    const { shown, pager } = usePages(issues.data ?? [], 5);
    return /* @__PURE__ */ a4(Card, { title: "Issues", children: [
      /* @__PURE__ */ a4(Await, { of: issues, rows: 1, children: () => shown.length === 0 ? /* @__PURE__ */ a4("p", { class: "body muted", children: "None. A slow filter on a field without an index would appear here." }) : /* @__PURE__ */ a4("ul", { class: "rows", children: shown.map((issue) => /* @__PURE__ */ a4(Row, { issue, onFixed: issues.reload }, issue.id)) }) }),
      pager
    ] });
  }

  // pages/node/lock.tsx
  function WriteLock() {
    const lock = useLoad(
      (signal) => get("/locks", signal),
      [],
      () => 15e3
    );
    if (!lock.data?.write) return null;
    const lift = () => confirm({
      title: "Lift the write lock?",
      verb: "Lift",
      text: "Clients can then add data again, on all peers.",
      action: async () => {
        await call("POST", "/locks", { write: false });
        toast("The write lock is lifted.");
        lock.reload();
      }
    });
    return /* @__PURE__ */ a4("div", { class: "notice warn", role: "note", children: [
      /* @__PURE__ */ a4(Icon, { name: "alert" }),
      /* @__PURE__ */ a4("p", { children: [
        /* @__PURE__ */ a4("b", { children: "The write lock is set, so new data is refused." }),
        " ",
        lock.data.error_message
      ] }),
      /* @__PURE__ */ a4(Button, { blocked: lack("manage"), onClick: lift, children: "Lift the lock" })
    ] });
  }

  // pages/node/quota.tsx
  function LimitDialog({ limits, onSaved }) {
    const [enabled, setEnabled] = s2(limits.enabled);
    const [memory, setMemory] = s2(String(limits.max_resident_memory_percent ?? "")), [disk, setDisk] = s2(String(limits.max_disk_usage_percent ?? ""));
    const save2 = async () => {
      await call("PUT", "/quotas", {
        ...limits,
        enabled,
        max_resident_memory_percent: Number(memory) || null,
        max_disk_usage_percent: Number(disk) || null
      });
      toast("The quota is saved.");
      onSaved();
    };
    return /* @__PURE__ */ a4(FormDialog, { title: "Quota", verb: "Save", onSubmit: save2, children: [
      /* @__PURE__ */ a4(Check, { checked: enabled, onChange: setEnabled, children: "Refuse new data above these limits. Reads and deletions go on." }),
      /* @__PURE__ */ a4("div", { class: "fields", children: [
        /* @__PURE__ */ a4(Field, { label: "Memory, in percent", children: /* @__PURE__ */ a4(NumberInput, { value: memory, max: 100, placeholder: "no limit", onChange: setMemory }) }),
        /* @__PURE__ */ a4(Field, { label: "Disk, in percent", children: /* @__PURE__ */ a4(NumberInput, { value: disk, max: 100, placeholder: "no limit", onChange: setDisk }) })
      ] })
    ] });
  }
  function Usage({ label, used, limit }) {
    const room = (limit ?? 100) - (used ?? 0);
    return /* @__PURE__ */ a4("div", { class: "gauge", children: [
      /* @__PURE__ */ a4("span", { children: label }),
      /* @__PURE__ */ a4(Meter, { label, share: (used ?? 0) / 100, tone: room <= 0 ? "bad" : room < 10 ? "warn" : "accent" }),
      /* @__PURE__ */ a4("span", { class: "number", children: [
        /* @__PURE__ */ a4("b", { children: used === null ? "\u2013" : `${used}%` }),
        " ",
        /* @__PURE__ */ a4("small", { children: limit === null ? "no limit" : `limit ${limit}%` })
      ] })
    ] });
  }
  function Quota() {
    const quotas = useLoad(
      (signal) => get("/quotas", signal),
      [],
      () => 15e3
    ), limits = quotas.data?.config;
    return /* @__PURE__ */ a4(
      Card,
      {
        title: "Quota",
        tools: /* @__PURE__ */ a4(
          Button,
          {
            icon: "edit",
            blocked: lack("manage"),
            onClick: () => limits && open(/* @__PURE__ */ a4(LimitDialog, { limits, onSaved: quotas.reload })),
            children: "Set limits"
          }
        ),
        children: /* @__PURE__ */ a4(Await, { of: quotas, rows: 2, children: ({ config, usage }) => /* @__PURE__ */ a4("div", { class: "body stack", children: [
          /* @__PURE__ */ a4(
            Usage,
            {
              label: "Memory",
              used: usage.resident_memory_percent,
              limit: config.enabled ? config.max_resident_memory_percent ?? null : null
            }
          ),
          /* @__PURE__ */ a4(
            Usage,
            {
              label: "Disk",
              used: usage.disk_usage_percent,
              limit: config.enabled ? config.max_disk_usage_percent ?? null : null
            }
          )
        ] }) })
      }
    );
  }

  // parts/spans.tsx
  function Step({ name, note, start, seconds, total: total2, depth, kind = "", children }) {
    const share = (part) => `${Math.min(100, 100 * part / total2)}%`;
    return /* @__PURE__ */ a4("details", { class: `step ${kind}`, style: { "--depth": String(depth) }, children: [
      /* @__PURE__ */ a4("summary", { children: [
        /* @__PURE__ */ a4("span", { class: "name", title: name, children: [
          name,
          " ",
          /* @__PURE__ */ a4("small", { children: note })
        ] }),
        /* @__PURE__ */ a4("span", { class: "track", children: /* @__PURE__ */ a4("i", { style: { left: share(start), width: share(seconds) } }) }),
        /* @__PURE__ */ a4("span", { class: "number", children: duration(seconds) })
      ] }),
      /* @__PURE__ */ a4("div", { class: "stack", children })
    ] });
  }
  var facts = (entries) => /* @__PURE__ */ a4(Facts, { of: entries.map(([name, value]) => [name, preview(value, 2e3)]) });
  function Plan({ node, start, total: total2, depth }) {
    const loops = Number(node["Actual Loops"]);
    const note = [node.Strategy, node["Index Name"], plural(Number(node["Actual Rows"]) * loops, "row")].filter(Boolean).join(" \xB7 ");
    const telling = Object.entries(node).filter(
      ([name, value]) => value && !["Plans", "Node Type", "Alias", "Parent Relationship"].includes(name)
    );
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(
        Step,
        {
          kind: "plan",
          name: String(node["Custom Plan Provider"] ?? node["Node Type"]),
          seconds: Number(node["Actual Total Time"]) * loops / 1e3,
          ...{ note, start, total: total2, depth },
          children: facts(telling)
        }
      ),
      node.Plans?.map((child, place) => /* @__PURE__ */ a4(Plan, { node: child, start, total: total2, depth: depth + 1 }, place))
    ] });
  }
  function Branch({ span, total: total2, depth }) {
    const { "db.query.text": statement, ...attributes } = span.attributes;
    const rows = attributes["db.response.returned_rows"] ?? attributes["vecext.points"];
    const isRerun = span.name === "EXPLAIN";
    const note = isRerun ? "second run, for the plan" : [
      attributes["vecext.exact"] && "exact",
      attributes["vecext.waits_for"],
      rows !== void 0 && plural(Number(rows), "row")
    ].filter(Boolean).join(" \xB7 ");
    const plan = span.plan?.[0]?.Plan;
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(
        Step,
        {
          kind: span.error ? "failed" : isRerun ? "rerun" : "",
          name: span.name,
          start: span.start,
          seconds: span.duration,
          ...{ note, total: total2, depth },
          children: [
            /* @__PURE__ */ a4(Notice, { children: span.error }),
            statement && /* @__PURE__ */ a4(Code, { children: String(statement) }),
            facts([["Began after", duration(span.start)], ...Object.entries(attributes)])
          ]
        }
      ),
      plan && /* @__PURE__ */ a4(Plan, { node: plan, start: span.start, total: total2, depth: depth + 1 }),
      span.children.map((child, place) => /* @__PURE__ */ a4(Branch, { span: child, total: total2, depth: depth + 1 }, place))
    ] });
  }
  var Spans = ({ root }) => /* @__PURE__ */ a4("div", { class: "steps", children: /* @__PURE__ */ a4(Branch, { span: root, total: root.duration, depth: 0 }) });

  // pages/node/slow.tsx
  var Details = ({ request }) => /* @__PURE__ */ a4(Dialog, { kind: "broad", title: `${request.request_name}: ${duration(request.duration)}`, onClose: closeDialog, children: /* @__PURE__ */ a4("div", { class: "body stack", children: [
    /* @__PURE__ */ a4(Card, { children: /* @__PURE__ */ a4(Spans, { root: request.spans }) }),
    /* @__PURE__ */ a4(Code, { children: pretty(request.request_body) }),
    /* @__PURE__ */ a4("small", { children: [
      "Long lists and texts are cut. The trace's id is ",
      request.trace_id,
      "."
    ] })
  ] }) });
  function SlowRequests() {
    const blocked = lack("manage");
    const slow = useLoad(
      async (signal) => blocked ? [] : (await get("/profiler/slow_requests?limit=10", signal)).requests,
      []
    );
    const row = (request) => /* @__PURE__ */ a4("tr", { children: [
      /* @__PURE__ */ a4("td", { children: /* @__PURE__ */ a4("button", { type: "button", class: "link", onClick: () => open(/* @__PURE__ */ a4(Details, { request })), children: request.request_name }) }),
      /* @__PURE__ */ a4("td", { class: "main", children: /* @__PURE__ */ a4(Name, { children: request.collection_name }) }),
      /* @__PURE__ */ a4("td", { class: "wide muted", children: moment(request.datetime) }),
      /* @__PURE__ */ a4("td", { class: "number wide", children: count(request.approx_count) }),
      /* @__PURE__ */ a4("td", { class: "number", children: duration(request.duration) })
    ] }, request.trace_id);
    return /* @__PURE__ */ a4(Card, { title: "Slowest requests", tools: !blocked && /* @__PURE__ */ a4(Button, { icon: "refresh", label: "Refresh", onClick: slow.reload }), children: /* @__PURE__ */ a4(Await, { of: slow, children: (requests) => requests.length === 0 ? /* @__PURE__ */ a4("p", { class: "body muted", children: blocked ?? "No request has taken 50 ms since the start." }) : /* @__PURE__ */ a4(Table, { heads: ["Request", "Collection", "~When", "~>Times", ">Duration"], children: requests.map(row) }) }) });
  }

  // features.ts
  var useFeatures = (level) => useLoad((signal) => get(`/telemetry?details_level=${level}`, signal), []).data?.app ?? {};

  // pages/node/token.tsx
  var LEVELS = [
    ["one r", "Read one collection"],
    ["one prw", "Change the points of one collection"],
    ["one rw", "Change one collection"],
    ["all r", "Read everything"],
    ["all m", "Full access"]
  ];
  var DAY_SECONDS = 86400;
  var utf8 = (text2) => new TextEncoder().encode(text2);
  var base64url = (octets) => btoa(String.fromCharCode(...octets)).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
  async function signed(claims) {
    if (!isSecureContext) throw new Error("A browser signs only on a page from HTTPS or localhost.");
    const text2 = [{ alg: "HS256", typ: "JWT" }, claims].map((part) => base64url(utf8(JSON.stringify(part)))).join(".");
    const key = await crypto.subtle.importKey("raw", utf8(apiKey.value), { name: "HMAC", hash: "SHA-256" }, false, [
      "sign"
    ]);
    return `${text2}.${base64url(new Uint8Array(await crypto.subtle.sign("HMAC", key, utf8(text2))))}`;
  }
  function TokenDialog() {
    const [level, setLevel] = s2("one r"), [collection, setCollection] = s2(""), [days2, setDays] = s2("30"), [token, setToken] = s2("");
    const [range, access2] = level.split(" "), action = useAction();
    const submit = (event) => {
      event.preventDefault();
      const exp = days2 ? Math.floor(Date.now() / 1e3) + Number(days2) * DAY_SECONDS : void 0;
      action.run(
        async () => setToken(await signed({ access: range === "one" ? [{ collection, access: access2 }] : access2, exp }))
      );
    };
    return /* @__PURE__ */ a4(Dialog, { title: "New token", onClose: closeDialog, children: /* @__PURE__ */ a4("form", { onSubmit: submit, onInput: () => setToken(""), children: [
      /* @__PURE__ */ a4("div", { class: "body stack", children: [
        /* @__PURE__ */ a4(Field, { label: "Access", children: /* @__PURE__ */ a4(Select, { value: level, options: LEVELS, onChange: setLevel }) }),
        range === "one" && /* @__PURE__ */ a4(Field, { label: "Collection", children: /* @__PURE__ */ a4(Input, { required: true, value: collection, onChange: setCollection }) }),
        /* @__PURE__ */ a4(Field, { label: "Days until it expires", hint: "Only a change of the API key ends it earlier.", children: /* @__PURE__ */ a4(NumberInput, { value: days2, max: 36500, placeholder: "never", onChange: setDays }) }),
        /* @__PURE__ */ a4(Notice, { children: action.error }),
        token && /* @__PURE__ */ a4(Code, { children: token })
      ] }),
      /* @__PURE__ */ a4("footer", { children: /* @__PURE__ */ a4(Button, { submits: true, kind: "primary", children: "Sign" }) })
    ] }) });
  }
  function TokenButton() {
    const { jwt_rbac, hide_jwt_dashboard } = useFeatures(1);
    if (!jwt_rbac || hide_jwt_dashboard) return null;
    const blocked = isToken() ? "A token cannot sign another. Sign in with the API key." : lack("manage");
    return /* @__PURE__ */ a4(Button, { icon: "key", blocked, onClick: () => open(/* @__PURE__ */ a4(TokenDialog, {})), children: "New token" });
  }

  // node_modules/uplot/dist/uPlot.esm.js
  var FEAT_TIME = true;
  var pre = "u-";
  var UPLOT = "uplot";
  var ORI_HZ = pre + "hz";
  var ORI_VT = pre + "vt";
  var TITLE = pre + "title";
  var WRAP = pre + "wrap";
  var UNDER = pre + "under";
  var OVER = pre + "over";
  var AXIS = pre + "axis";
  var OFF = pre + "off";
  var SELECT = pre + "select";
  var CURSOR_X = pre + "cursor-x";
  var CURSOR_Y = pre + "cursor-y";
  var CURSOR_PT = pre + "cursor-pt";
  var LEGEND = pre + "legend";
  var LEGEND_LIVE = pre + "live";
  var LEGEND_INLINE = pre + "inline";
  var LEGEND_SERIES = pre + "series";
  var LEGEND_MARKER = pre + "marker";
  var LEGEND_LABEL = pre + "label";
  var LEGEND_VALUE = pre + "value";
  var WIDTH = "width";
  var HEIGHT = "height";
  var TOP = "top";
  var BOTTOM = "bottom";
  var LEFT = "left";
  var RIGHT = "right";
  var hexBlack = "#000";
  var transparent = hexBlack + "0";
  var mousemove = "mousemove";
  var mousedown = "mousedown";
  var mouseup = "mouseup";
  var mouseenter = "mouseenter";
  var mouseleave = "mouseleave";
  var dblclick = "dblclick";
  var resize = "resize";
  var scroll = "scroll";
  var change2 = "change";
  var dppxchange = "dppxchange";
  var LEGEND_DISP = "--";
  var domEnv = typeof window != "undefined";
  var doc = domEnv ? document : null;
  var win = domEnv ? window : null;
  var nav = domEnv ? navigator : null;
  var pxRatio;
  var query;
  function setPxRatio() {
    let _pxRatio = devicePixelRatio;
    if (pxRatio != _pxRatio) {
      pxRatio = _pxRatio;
      query && off(change2, query, setPxRatio);
      query = matchMedia(`(min-resolution: ${pxRatio - 1e-3}dppx) and (max-resolution: ${pxRatio + 1e-3}dppx)`);
      on(change2, query, setPxRatio);
      win.dispatchEvent(new CustomEvent(dppxchange));
    }
  }
  function addClass(el, c4) {
    if (c4 != null) {
      let cl = el.classList;
      !cl.contains(c4) && cl.add(c4);
    }
  }
  function remClass(el, c4) {
    let cl = el.classList;
    cl.contains(c4) && cl.remove(c4);
  }
  function setStylePx(el, name, value) {
    el.style[name] = value + "px";
  }
  function placeTag(tag, cls, targ, refEl) {
    let el = doc.createElement(tag);
    if (cls != null)
      addClass(el, cls);
    if (targ != null)
      targ.insertBefore(el, refEl);
    return el;
  }
  function placeDiv(cls, targ) {
    return placeTag("div", cls, targ);
  }
  var xformCache = /* @__PURE__ */ new WeakMap();
  function elTrans(el, xPos, yPos, xMax, yMax) {
    let xform = "translate(" + xPos + "px," + yPos + "px)";
    let xformOld = xformCache.get(el);
    if (xform != xformOld) {
      el.style.transform = xform;
      xformCache.set(el, xform);
      if (xPos < 0 || yPos < 0 || xPos > xMax || yPos > yMax)
        addClass(el, OFF);
      else
        remClass(el, OFF);
    }
  }
  var colorCache = /* @__PURE__ */ new WeakMap();
  function elColor(el, background, borderColor) {
    let newColor = background + borderColor;
    let oldColor = colorCache.get(el);
    if (newColor != oldColor) {
      colorCache.set(el, newColor);
      el.style.background = background;
      el.style.borderColor = borderColor;
    }
  }
  var sizeCache = /* @__PURE__ */ new WeakMap();
  function elSize(el, newWid, newHgt, centered) {
    let newSize = newWid + "" + newHgt;
    let oldSize = sizeCache.get(el);
    if (newSize != oldSize) {
      sizeCache.set(el, newSize);
      el.style.height = newHgt + "px";
      el.style.width = newWid + "px";
      el.style.marginLeft = centered ? -newWid / 2 + "px" : 0;
      el.style.marginTop = centered ? -newHgt / 2 + "px" : 0;
    }
  }
  var evOpts = { passive: true };
  var evOpts2 = { ...evOpts, capture: true };
  function on(ev, el, cb, capt) {
    el.addEventListener(ev, cb, capt ? evOpts2 : evOpts);
  }
  function off(ev, el, cb, capt) {
    el.removeEventListener(ev, cb, evOpts);
  }
  domEnv && setPxRatio();
  function closestIdx(num, arr, lo, hi) {
    let mid;
    lo = lo || 0;
    hi = hi || arr.length - 1;
    let bitwise = hi <= 2147483647;
    while (hi - lo > 1) {
      mid = bitwise ? lo + hi >> 1 : floor((lo + hi) / 2);
      if (arr[mid] < num)
        lo = mid;
      else
        hi = mid;
    }
    if (num - arr[lo] <= arr[hi] - num)
      return lo;
    return hi;
  }
  function makeIndexOfs(predicate) {
    let indexOfs = (data, _i0, _i1) => {
      let i0 = -1;
      let i1 = -1;
      for (let i4 = _i0; i4 <= _i1; i4++) {
        if (predicate(data[i4])) {
          i0 = i4;
          break;
        }
      }
      for (let i4 = _i1; i4 >= _i0; i4--) {
        if (predicate(data[i4])) {
          i1 = i4;
          break;
        }
      }
      return [i0, i1];
    };
    return indexOfs;
  }
  var notNullish = (v4) => v4 != null;
  var isPositive = (v4) => v4 != null && v4 > 0;
  var nonNullIdxs = makeIndexOfs(notNullish);
  var positiveIdxs = makeIndexOfs(isPositive);
  function getMinMax(data, _i0, _i1, sorted = 0, log = false) {
    let getEdgeIdxs = log ? positiveIdxs : nonNullIdxs;
    let predicate = log ? isPositive : notNullish;
    [_i0, _i1] = getEdgeIdxs(data, _i0, _i1);
    let _min = data[_i0];
    let _max = data[_i0];
    if (_i0 > -1) {
      if (sorted == 1) {
        _min = data[_i0];
        _max = data[_i1];
      } else if (sorted == -1) {
        _min = data[_i1];
        _max = data[_i0];
      } else {
        for (let i4 = _i0; i4 <= _i1; i4++) {
          let v4 = data[i4];
          if (predicate(v4)) {
            if (v4 < _min)
              _min = v4;
            else if (v4 > _max)
              _max = v4;
          }
        }
      }
    }
    return [_min ?? inf, _max ?? -inf];
  }
  function rangeLog(min2, max2, base, fullMags) {
    let minSign = sign(min2);
    let maxSign = sign(max2);
    if (min2 == max2) {
      if (minSign == -1) {
        min2 *= base;
        max2 /= base;
      } else {
        min2 /= base;
        max2 *= base;
      }
    }
    let logFn = base == 10 ? log10 : log2;
    let growMinAbs = minSign == 1 ? floor : ceil;
    let growMaxAbs = maxSign == 1 ? ceil : floor;
    let minExp = growMinAbs(logFn(abs(min2)));
    let maxExp = growMaxAbs(logFn(abs(max2)));
    let minIncr = pow(base, minExp);
    let maxIncr = pow(base, maxExp);
    if (base == 10) {
      if (minExp < 0)
        minIncr = roundDec(minIncr, -minExp);
      if (maxExp < 0)
        maxIncr = roundDec(maxIncr, -maxExp);
    }
    if (fullMags || base == 2) {
      min2 = minIncr * minSign;
      max2 = maxIncr * maxSign;
    } else {
      min2 = incrRoundDn(min2, minIncr);
      max2 = incrRoundUp(max2, maxIncr);
    }
    return [min2, max2];
  }
  function rangeAsinh(min2, max2, base, fullMags) {
    let minMax = rangeLog(min2, max2, base, fullMags);
    if (min2 == 0)
      minMax[0] = 0;
    if (max2 == 0)
      minMax[1] = 0;
    return minMax;
  }
  var rangePad = 0.1;
  var autoRangePart = {
    mode: 3,
    pad: rangePad
  };
  var _eqRangePart = {
    pad: 0,
    soft: null,
    mode: 0
  };
  var _eqRange = {
    min: _eqRangePart,
    max: _eqRangePart
  };
  function rangeNum(_min, _max, mult, extra) {
    if (isObj(mult))
      return _rangeNum(_min, _max, mult);
    _eqRangePart.pad = mult;
    _eqRangePart.soft = extra ? 0 : null;
    _eqRangePart.mode = extra ? 3 : 0;
    return _rangeNum(_min, _max, _eqRange);
  }
  function ifNull(lh, rh) {
    return lh == null ? rh : lh;
  }
  function hasData(data, idx0, idx1) {
    idx0 = ifNull(idx0, 0);
    idx1 = ifNull(idx1, data.length - 1);
    while (idx0 <= idx1) {
      if (data[idx0] != null)
        return true;
      idx0++;
    }
    return false;
  }
  function _rangeNum(_min, _max, cfg) {
    let cmin = cfg.min;
    let cmax = cfg.max;
    let padMin = ifNull(cmin.pad, 0);
    let padMax = ifNull(cmax.pad, 0);
    let hardMin = ifNull(cmin.hard, -inf);
    let hardMax = ifNull(cmax.hard, inf);
    let softMin = ifNull(cmin.soft, inf);
    let softMax = ifNull(cmax.soft, -inf);
    let softMinMode = ifNull(cmin.mode, 0);
    let softMaxMode = ifNull(cmax.mode, 0);
    let delta = _max - _min;
    let deltaMag = log10(delta);
    let scalarMax = max(abs(_min), abs(_max));
    let scalarMag = log10(scalarMax);
    let scalarMagDelta = abs(scalarMag - deltaMag);
    if (delta < 1e-24 || scalarMagDelta > 10) {
      delta = 0;
      if (_min == 0 || _max == 0) {
        delta = 1e-24;
        if (softMinMode == 2 && softMin != inf)
          padMin = 0;
        if (softMaxMode == 2 && softMax != -inf)
          padMax = 0;
      }
    }
    let nonZeroDelta = delta || scalarMax || 1e3;
    let mag = log10(nonZeroDelta);
    let base = pow(10, floor(mag));
    let _padMin = nonZeroDelta * (delta == 0 ? _min == 0 ? 0.1 : 1 : padMin);
    let _newMin = roundDec(incrRoundDn(_min - _padMin, base / 10), 24);
    let _softMin = _min >= softMin && (softMinMode == 1 || softMinMode == 3 && _newMin <= softMin || softMinMode == 2 && _newMin >= softMin) ? softMin : inf;
    let minLim = max(hardMin, _newMin < _softMin && _min >= _softMin ? _softMin : min(_softMin, _newMin));
    let _padMax = nonZeroDelta * (delta == 0 ? _max == 0 ? 0.1 : 1 : padMax);
    let _newMax = roundDec(incrRoundUp(_max + _padMax, base / 10), 24);
    let _softMax = _max <= softMax && (softMaxMode == 1 || softMaxMode == 3 && _newMax >= softMax || softMaxMode == 2 && _newMax <= softMax) ? softMax : -inf;
    let maxLim = min(hardMax, _newMax > _softMax && _max <= _softMax ? _softMax : max(_softMax, _newMax));
    if (minLim == maxLim && minLim == 0)
      maxLim = 100;
    return [minLim, maxLim];
  }
  var numFormatter = new Intl.NumberFormat(domEnv ? nav.language : "en-US");
  var fmtNum = (val) => numFormatter.format(val);
  var M = Math;
  var PI = M.PI;
  var abs = M.abs;
  var floor = M.floor;
  var round = M.round;
  var ceil = M.ceil;
  var min = M.min;
  var max = M.max;
  var pow = M.pow;
  var sign = M.sign;
  var log10 = M.log10;
  var log2 = M.log2;
  var sinh = (v4, linthresh = 1) => M.sinh(v4) * linthresh;
  var asinh = (v4, linthresh = 1) => M.asinh(v4 / linthresh);
  var inf = Infinity;
  function numIntDigits(x4) {
    return (log10((x4 ^ x4 >> 31) - (x4 >> 31)) | 0) + 1;
  }
  function clamp(num, _min, _max) {
    return min(max(num, _min), _max);
  }
  function isFn(v4) {
    return typeof v4 == "function";
  }
  function fnOrSelf(v4) {
    return isFn(v4) ? v4 : () => v4;
  }
  var noop = () => {
  };
  var retArg0 = (_0) => _0;
  var retArg1 = (_0, _1) => _1;
  var retNull = (_6) => null;
  var retTrue = (_6) => true;
  var retEq = (a5, b4) => a5 == b4;
  var regex6 = /\.\d*?(?=9{6,}|0{6,})/gm;
  var fixFloat = (val) => {
    if (isInt(val) || fixedDec.has(val))
      return val;
    const str = `${val}`;
    const match = str.match(regex6);
    if (match == null)
      return val;
    let len = match[0].length - 1;
    if (str.indexOf("e-") != -1) {
      let [num, exp] = str.split("e");
      return +`${fixFloat(num)}e${exp}`;
    }
    return roundDec(val, len);
  };
  function incrRound(num, incr) {
    return fixFloat(roundDec(fixFloat(num / incr)) * incr);
  }
  function incrRoundUp(num, incr) {
    return fixFloat(ceil(fixFloat(num / incr)) * incr);
  }
  function incrRoundDn(num, incr) {
    return fixFloat(floor(fixFloat(num / incr)) * incr);
  }
  function roundDec(val, dec = 0) {
    if (isInt(val))
      return val;
    let p4 = 10 ** dec;
    let n3 = val * p4 * (1 + Number.EPSILON);
    return round(n3) / p4;
  }
  var fixedDec = /* @__PURE__ */ new Map();
  function guessDec(num) {
    return (("" + num).split(".")[1] || "").length;
  }
  function genIncrs(base, minExp, maxExp, mults) {
    let incrs = [];
    let multDec = mults.map(guessDec);
    for (let exp = minExp; exp < maxExp; exp++) {
      let expa = abs(exp);
      let mag = roundDec(pow(base, exp), expa);
      for (let i4 = 0; i4 < mults.length; i4++) {
        let _incr = base == 10 ? +`${mults[i4]}e${exp}` : mults[i4] * mag;
        let dec = (exp >= 0 ? 0 : expa) + (exp >= multDec[i4] ? 0 : multDec[i4]);
        let incr = base == 10 ? _incr : roundDec(_incr, dec);
        incrs.push(incr);
        fixedDec.set(incr, dec);
      }
    }
    return incrs;
  }
  var EMPTY_OBJ = {};
  var EMPTY_ARR = [];
  var nullNullTuple = [null, null];
  var isArr = Array.isArray;
  var isInt = Number.isInteger;
  var isUndef = (v4) => v4 === void 0;
  function isStr(v4) {
    return typeof v4 == "string";
  }
  function isObj(v4) {
    let is = false;
    if (v4 != null) {
      let c4 = v4.constructor;
      is = c4 == null || c4 == Object;
    }
    return is;
  }
  function fastIsObj(v4) {
    return v4 != null && typeof v4 == "object";
  }
  var TypedArray = Object.getPrototypeOf(Uint8Array);
  var __proto__ = "__proto__";
  function copy2(o5, _isObj = isObj) {
    let out;
    if (isArr(o5)) {
      let val = o5.find((v4) => v4 != null);
      if (isArr(val) || _isObj(val)) {
        out = Array(o5.length);
        for (let i4 = 0; i4 < o5.length; i4++)
          out[i4] = copy2(o5[i4], _isObj);
      } else
        out = o5.slice();
    } else if (o5 instanceof TypedArray)
      out = o5.slice();
    else if (_isObj(o5)) {
      out = {};
      for (let k4 in o5) {
        if (k4 != __proto__)
          out[k4] = copy2(o5[k4], _isObj);
      }
    } else
      out = o5;
    return out;
  }
  function assign(targ) {
    let args = arguments;
    for (let i4 = 1; i4 < args.length; i4++) {
      let src = args[i4];
      for (let key in src) {
        if (key != __proto__) {
          if (isObj(targ[key]))
            assign(targ[key], copy2(src[key]));
          else
            targ[key] = copy2(src[key]);
        }
      }
    }
    return targ;
  }
  var NULL_REMOVE = 0;
  var NULL_RETAIN = 1;
  var NULL_EXPAND = 2;
  function nullExpand(yVals, nullIdxs, alignedLen) {
    for (let i4 = 0, xi, lastNullIdx = -1; i4 < nullIdxs.length; i4++) {
      let nullIdx = nullIdxs[i4];
      if (nullIdx > lastNullIdx) {
        xi = nullIdx - 1;
        while (xi >= 0 && yVals[xi] == null)
          yVals[xi--] = null;
        xi = nullIdx + 1;
        while (xi < alignedLen && yVals[xi] == null)
          yVals[lastNullIdx = xi++] = null;
      }
    }
  }
  function join(tables, nullModes) {
    if (allHeadersSame(tables)) {
      let table = tables[0].slice();
      for (let i4 = 1; i4 < tables.length; i4++)
        table.push(...tables[i4].slice(1));
      if (!isAsc(table[0]))
        table = sortCols(table);
      return table;
    }
    let xVals = /* @__PURE__ */ new Set();
    for (let ti = 0; ti < tables.length; ti++) {
      let t4 = tables[ti];
      let xs = t4[0];
      let len = xs.length;
      for (let i4 = 0; i4 < len; i4++)
        xVals.add(xs[i4]);
    }
    let data = [Array.from(xVals).sort((a5, b4) => a5 - b4)];
    let alignedLen = data[0].length;
    let xIdxs = /* @__PURE__ */ new Map();
    for (let i4 = 0; i4 < alignedLen; i4++)
      xIdxs.set(data[0][i4], i4);
    for (let ti = 0; ti < tables.length; ti++) {
      let t4 = tables[ti];
      let xs = t4[0];
      for (let si = 1; si < t4.length; si++) {
        let ys = t4[si];
        let yVals = Array(alignedLen).fill(void 0);
        let nullMode = nullModes ? nullModes[ti][si] : NULL_RETAIN;
        let nullIdxs = [];
        for (let i4 = 0; i4 < ys.length; i4++) {
          let yVal = ys[i4];
          let alignedIdx = xIdxs.get(xs[i4]);
          if (yVal === null) {
            if (nullMode != NULL_REMOVE) {
              yVals[alignedIdx] = yVal;
              if (nullMode == NULL_EXPAND)
                nullIdxs.push(alignedIdx);
            }
          } else
            yVals[alignedIdx] = yVal;
        }
        nullExpand(yVals, nullIdxs, alignedLen);
        data.push(yVals);
      }
    }
    return data;
  }
  var microTask = typeof queueMicrotask == "undefined" ? (fn) => Promise.resolve().then(fn) : queueMicrotask;
  function sortCols(table) {
    let head = table[0];
    let rlen = head.length;
    let idxs = Array(rlen);
    for (let i4 = 0; i4 < idxs.length; i4++)
      idxs[i4] = i4;
    idxs.sort((i0, i1) => head[i0] - head[i1]);
    let table2 = [];
    for (let i4 = 0; i4 < table.length; i4++) {
      let row = table[i4];
      let row2 = Array(rlen);
      for (let j4 = 0; j4 < rlen; j4++)
        row2[j4] = row[idxs[j4]];
      table2.push(row2);
    }
    return table2;
  }
  function allHeadersSame(tables) {
    let vals0 = tables[0][0];
    let len0 = vals0.length;
    for (let i4 = 1; i4 < tables.length; i4++) {
      let vals1 = tables[i4][0];
      if (vals1.length != len0)
        return false;
      if (vals1 != vals0) {
        for (let j4 = 0; j4 < len0; j4++) {
          if (vals1[j4] != vals0[j4])
            return false;
        }
      }
    }
    return true;
  }
  function isAsc(vals, samples = 100) {
    const len = vals.length;
    if (len <= 1)
      return true;
    let firstIdx = 0;
    let lastIdx = len - 1;
    while (firstIdx <= lastIdx && vals[firstIdx] == null)
      firstIdx++;
    while (lastIdx >= firstIdx && vals[lastIdx] == null)
      lastIdx--;
    if (lastIdx <= firstIdx)
      return true;
    const stride = max(1, floor((lastIdx - firstIdx + 1) / samples));
    for (let prevVal = vals[firstIdx], i4 = firstIdx + stride; i4 <= lastIdx; i4 += stride) {
      const v4 = vals[i4];
      if (v4 != null) {
        if (v4 <= prevVal)
          return false;
        prevVal = v4;
      }
    }
    return true;
  }
  var months = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December"
  ];
  var days = [
    "Sunday",
    "Monday",
    "Tuesday",
    "Wednesday",
    "Thursday",
    "Friday",
    "Saturday"
  ];
  function slice3(str) {
    return str.slice(0, 3);
  }
  var days3 = days.map(slice3);
  var months3 = months.map(slice3);
  var engNames = {
    MMMM: months,
    MMM: months3,
    WWWW: days,
    WWW: days3
  };
  function zeroPad2(int) {
    return (int < 10 ? "0" : "") + int;
  }
  function zeroPad3(int) {
    return (int < 10 ? "00" : int < 100 ? "0" : "") + int;
  }
  var subs = {
    // 2019
    YYYY: (d4) => d4.getFullYear(),
    // 19
    YY: (d4) => (d4.getFullYear() + "").slice(2),
    // July
    MMMM: (d4, names) => names.MMMM[d4.getMonth()],
    // Jul
    MMM: (d4, names) => names.MMM[d4.getMonth()],
    // 07
    MM: (d4) => zeroPad2(d4.getMonth() + 1),
    // 7
    M: (d4) => d4.getMonth() + 1,
    // 09
    DD: (d4) => zeroPad2(d4.getDate()),
    // 9
    D: (d4) => d4.getDate(),
    // Monday
    WWWW: (d4, names) => names.WWWW[d4.getDay()],
    // Mon
    WWW: (d4, names) => names.WWW[d4.getDay()],
    // 03
    HH: (d4) => zeroPad2(d4.getHours()),
    // 3
    H: (d4) => d4.getHours(),
    // 9 (12hr, unpadded)
    h: (d4) => {
      let h4 = d4.getHours();
      return h4 == 0 ? 12 : h4 > 12 ? h4 - 12 : h4;
    },
    // AM
    AA: (d4) => d4.getHours() >= 12 ? "PM" : "AM",
    // am
    aa: (d4) => d4.getHours() >= 12 ? "pm" : "am",
    // a
    a: (d4) => d4.getHours() >= 12 ? "p" : "a",
    // 09
    mm: (d4) => zeroPad2(d4.getMinutes()),
    // 9
    m: (d4) => d4.getMinutes(),
    // 09
    ss: (d4) => zeroPad2(d4.getSeconds()),
    // 9
    s: (d4) => d4.getSeconds(),
    // 374
    fff: (d4) => zeroPad3(d4.getMilliseconds())
  };
  function fmtDate(tpl, names) {
    names = names || engNames;
    let parts = [];
    let R = /\{([a-z]+)\}|[^{]+/gi, m5;
    while (m5 = R.exec(tpl))
      parts.push(m5[0][0] == "{" ? subs[m5[1]] : m5[0]);
    return (d4) => {
      let out = "";
      for (let i4 = 0; i4 < parts.length; i4++)
        out += typeof parts[i4] == "string" ? parts[i4] : parts[i4](d4, names);
      return out;
    };
  }
  var localTz = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  function tzDate(date, tz) {
    let date2;
    if (tz == "UTC" || tz == "Etc/UTC")
      date2 = new Date(+date + date.getTimezoneOffset() * 6e4);
    else if (tz == localTz)
      date2 = date;
    else {
      date2 = new Date(date.toLocaleString("en-US", { timeZone: tz }));
      date2.setMilliseconds(date.getMilliseconds());
    }
    return date2;
  }
  var onlyWhole = (v4) => v4 % 1 == 0;
  var allMults = [1, 2, 2.5, 5];
  var decIncrs = genIncrs(10, -32, 0, allMults);
  var oneIncrs = genIncrs(10, 0, 32, allMults);
  var wholeIncrs = oneIncrs.filter(onlyWhole);
  var numIncrs = decIncrs.concat(oneIncrs);
  var NL = "\n";
  var yyyy = "{YYYY}";
  var NLyyyy = NL + yyyy;
  var md = "{M}/{D}";
  var NLmd = NL + md;
  var NLmdyy = NLmd + "/{YY}";
  var aa = "{aa}";
  var hmm = "{h}:{mm}";
  var hmmaa = hmm + aa;
  var NLhmmaa = NL + hmmaa;
  var ss = ":{ss}";
  var _5 = null;
  function genTimeStuffs(ms) {
    let s4 = ms * 1e3, m5 = s4 * 60, h4 = m5 * 60, d4 = h4 * 24, mo = d4 * 30, y5 = d4 * 365;
    let subSecIncrs = ms == 1 ? genIncrs(10, 0, 3, allMults).filter(onlyWhole) : genIncrs(10, -3, 0, allMults);
    let timeIncrs = subSecIncrs.concat([
      // minute divisors (# of secs)
      s4,
      s4 * 5,
      s4 * 10,
      s4 * 15,
      s4 * 30,
      // hour divisors (# of mins)
      m5,
      m5 * 5,
      m5 * 10,
      m5 * 15,
      m5 * 30,
      // day divisors (# of hrs)
      h4,
      h4 * 2,
      h4 * 3,
      h4 * 4,
      h4 * 6,
      h4 * 8,
      h4 * 12,
      // month divisors TODO: need more?
      d4,
      d4 * 2,
      d4 * 3,
      d4 * 4,
      d4 * 5,
      d4 * 6,
      d4 * 7,
      d4 * 8,
      d4 * 9,
      d4 * 10,
      d4 * 15,
      // year divisors (# months, approx)
      mo,
      mo * 2,
      mo * 3,
      mo * 4,
      mo * 6,
      // century divisors
      y5,
      y5 * 2,
      y5 * 5,
      y5 * 10,
      y5 * 25,
      y5 * 50,
      y5 * 100
    ]);
    const _timeAxisStamps = [
      //   tick incr    default          year                    month   day                   hour    min       sec   mode
      [y5, yyyy, _5, _5, _5, _5, _5, _5, 1],
      [d4 * 28, "{MMM}", NLyyyy, _5, _5, _5, _5, _5, 1],
      [d4, md, NLyyyy, _5, _5, _5, _5, _5, 1],
      [h4, "{h}" + aa, NLmdyy, _5, NLmd, _5, _5, _5, 1],
      [m5, hmmaa, NLmdyy, _5, NLmd, _5, _5, _5, 1],
      [s4, ss, NLmdyy + " " + hmmaa, _5, NLmd + " " + hmmaa, _5, NLhmmaa, _5, 1],
      [ms, ss + ".{fff}", NLmdyy + " " + hmmaa, _5, NLmd + " " + hmmaa, _5, NLhmmaa, _5, 1]
    ];
    function timeAxisSplits(tzDate2) {
      return (self, axisIdx, scaleMin, scaleMax, foundIncr, foundSpace) => {
        let splits = [];
        let isYr = foundIncr >= y5;
        let isMo = foundIncr >= mo && foundIncr < y5;
        let minDate = tzDate2(scaleMin);
        let minDateTs = roundDec(minDate * ms, 3);
        let minMin = mkDate(minDate.getFullYear(), isYr ? 0 : minDate.getMonth(), isMo || isYr ? 1 : minDate.getDate());
        let minMinTs = roundDec(minMin * ms, 3);
        if (isMo || isYr) {
          let moIncr = isMo ? foundIncr / mo : 0;
          let yrIncr = isYr ? foundIncr / y5 : 0;
          let split2 = minDateTs == minMinTs ? minDateTs : roundDec(mkDate(minMin.getFullYear() + yrIncr, minMin.getMonth() + moIncr, 1) * ms, 3);
          let splitDate = new Date(round(split2 / ms));
          let baseYear = splitDate.getFullYear();
          let baseMonth = splitDate.getMonth();
          for (let i4 = 0; split2 <= scaleMax; i4++) {
            let next = mkDate(baseYear + yrIncr * i4, baseMonth + moIncr * i4, 1);
            let offs = next - tzDate2(roundDec(next * ms, 3));
            split2 = roundDec((+next + offs) * ms, 3);
            if (split2 <= scaleMax)
              splits.push(split2);
          }
        } else {
          let incr0 = foundIncr >= d4 ? d4 : foundIncr;
          let tzOffset = floor(scaleMin) - floor(minDateTs);
          let split2 = minMinTs + tzOffset + incrRoundUp(minDateTs - minMinTs, incr0);
          splits.push(split2);
          let date0 = tzDate2(split2);
          let prevHour = date0.getHours() + date0.getMinutes() / m5 + date0.getSeconds() / h4;
          let incrHours = foundIncr / h4;
          let minSpace = self.axes[axisIdx]._space;
          let pctSpace = foundSpace / minSpace;
          while (1) {
            split2 = roundDec(split2 + foundIncr, ms == 1 ? 0 : 3);
            if (split2 > scaleMax)
              break;
            if (incrHours > 1) {
              let expectedHour = floor(roundDec(prevHour + incrHours, 6)) % 24;
              let splitDate = tzDate2(split2);
              let actualHour = splitDate.getHours();
              let dstShift = actualHour - expectedHour;
              if (dstShift > 1)
                dstShift = -1;
              split2 -= dstShift * h4;
              prevHour = (prevHour + incrHours) % 24;
              let prevSplit = splits[splits.length - 1];
              let pctIncr = roundDec((split2 - prevSplit) / foundIncr, 3);
              if (pctIncr * pctSpace >= 0.7)
                splits.push(split2);
            } else
              splits.push(split2);
          }
        }
        return splits;
      };
    }
    return [
      timeIncrs,
      _timeAxisStamps,
      timeAxisSplits
    ];
  }
  var [timeIncrsMs, _timeAxisStampsMs, timeAxisSplitsMs] = genTimeStuffs(1);
  var [timeIncrsS, _timeAxisStampsS, timeAxisSplitsS] = genTimeStuffs(1e-3);
  genIncrs(2, -53, 53, [1]);
  function timeAxisStamps(stampCfg, fmtDate2) {
    return stampCfg.map((s4) => s4.map(
      (v4, i4) => i4 == 0 || i4 == 8 || v4 == null ? v4 : fmtDate2(i4 == 1 || s4[8] == 0 ? v4 : s4[1] + v4)
    ));
  }
  function timeAxisVals(tzDate2, stamps) {
    return (self, splits, axisIdx, foundSpace, foundIncr) => {
      let s4 = stamps.find((s5) => foundIncr >= s5[0]) || stamps[stamps.length - 1];
      let prevYear;
      let prevMnth;
      let prevDate;
      let prevHour;
      let prevMins;
      let prevSecs;
      return splits.map((split2) => {
        let date = tzDate2(split2);
        let newYear = date.getFullYear();
        let newMnth = date.getMonth();
        let newDate = date.getDate();
        let newHour = date.getHours();
        let newMins = date.getMinutes();
        let newSecs = date.getSeconds();
        let stamp = newYear != prevYear && s4[2] || newMnth != prevMnth && s4[3] || newDate != prevDate && s4[4] || newHour != prevHour && s4[5] || newMins != prevMins && s4[6] || newSecs != prevSecs && s4[7] || s4[1];
        prevYear = newYear;
        prevMnth = newMnth;
        prevDate = newDate;
        prevHour = newHour;
        prevMins = newMins;
        prevSecs = newSecs;
        return stamp(date);
      });
    };
  }
  function timeAxisVal(tzDate2, dateTpl) {
    let stamp = fmtDate(dateTpl);
    return (self, splits, axisIdx, foundSpace, foundIncr) => splits.map((split2) => stamp(tzDate2(split2)));
  }
  function mkDate(y5, m5, d4) {
    return new Date(y5, m5, d4);
  }
  function timeSeriesStamp(stampCfg, fmtDate2) {
    return fmtDate2(stampCfg);
  }
  var _timeSeriesStamp = "{YYYY}-{MM}-{DD} {h}:{mm}{aa}";
  function timeSeriesVal(tzDate2, stamp) {
    return (self, val, seriesIdx, dataIdx) => dataIdx == null ? LEGEND_DISP : stamp(tzDate2(val));
  }
  function legendStroke(self, seriesIdx) {
    let s4 = self.series[seriesIdx];
    return s4.width ? s4.stroke(self, seriesIdx) : s4.points.width ? s4.points.stroke(self, seriesIdx) : null;
  }
  function legendFill(self, seriesIdx) {
    return self.series[seriesIdx].fill(self, seriesIdx);
  }
  var legendOpts = {
    show: true,
    live: true,
    isolate: false,
    mount: noop,
    markers: {
      show: true,
      width: 2,
      stroke: legendStroke,
      fill: legendFill,
      dash: "solid"
    },
    idx: null,
    idxs: null,
    values: []
  };
  function cursorPointShow(self, si) {
    let o5 = self.cursor.points;
    let pt = placeDiv();
    let size = o5.size(self, si);
    setStylePx(pt, WIDTH, size);
    setStylePx(pt, HEIGHT, size);
    let mar = size / -2;
    setStylePx(pt, "marginLeft", mar);
    setStylePx(pt, "marginTop", mar);
    let width = o5.width(self, si, size);
    width && setStylePx(pt, "borderWidth", width);
    return pt;
  }
  function cursorPointFill(self, si) {
    let sp = self.series[si].points;
    return sp._fill || sp._stroke;
  }
  function cursorPointStroke(self, si) {
    let sp = self.series[si].points;
    return sp._stroke || sp._fill;
  }
  function cursorPointSize(self, si) {
    let sp = self.series[si].points;
    return sp.size;
  }
  var moveTuple = [0, 0];
  function cursorMove(self, mouseLeft1, mouseTop1) {
    moveTuple[0] = mouseLeft1;
    moveTuple[1] = mouseTop1;
    return moveTuple;
  }
  function filtBtn0(self, targ, handle, onlyTarg = true) {
    return (e4) => {
      e4.button == 0 && (!onlyTarg || e4.target == targ) && handle(e4);
    };
  }
  function filtTarg(self, targ, handle, onlyTarg = true) {
    return (e4) => {
      (!onlyTarg || e4.target == targ) && handle(e4);
    };
  }
  var cursorOpts = {
    show: true,
    x: true,
    y: true,
    lock: false,
    move: cursorMove,
    points: {
      one: false,
      show: cursorPointShow,
      size: cursorPointSize,
      width: 0,
      stroke: cursorPointStroke,
      fill: cursorPointFill
    },
    bind: {
      mousedown: filtBtn0,
      mouseup: filtBtn0,
      click: filtBtn0,
      // legend clicks, not .u-over clicks
      dblclick: filtBtn0,
      mousemove: filtTarg,
      mouseleave: filtTarg,
      mouseenter: filtTarg
    },
    drag: {
      setScale: true,
      x: true,
      y: false,
      dist: 0,
      uni: null,
      click: (self, e4) => {
        e4.stopPropagation();
        e4.stopImmediatePropagation();
      },
      _x: false,
      _y: false
    },
    focus: {
      dist: (self, seriesIdx, dataIdx, valPos, curPos) => valPos - curPos,
      prox: -1,
      bias: 0
    },
    hover: {
      skip: [void 0],
      prox: null,
      bias: 0
    },
    left: -10,
    top: -10,
    idx: null,
    dataIdx: null,
    idxs: null,
    event: null
  };
  var axisLines = {
    show: true,
    stroke: "rgba(0,0,0,0.07)",
    width: 2
    //	dash: [],
  };
  var grid = assign({}, axisLines, {
    filter: retArg1
  });
  var ticks = assign({}, grid, {
    size: 10
  });
  var border = assign({}, axisLines, {
    show: false
  });
  var font = '12px system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, "Noto Sans", sans-serif, "Apple Color Emoji", "Segoe UI Emoji", "Segoe UI Symbol", "Noto Color Emoji"';
  var labelFont = "bold " + font;
  var lineGap = 1.5;
  var xAxisOpts = {
    show: true,
    scale: "x",
    stroke: hexBlack,
    space: 50,
    gap: 5,
    alignTo: 1,
    size: 50,
    labelGap: 0,
    labelSize: 30,
    labelFont,
    side: 2,
    //	class: "x-vals",
    //	incrs: timeIncrs,
    //	values: timeVals,
    //	filter: retArg1,
    grid,
    ticks,
    border,
    font,
    lineGap,
    rotate: 0
  };
  var numSeriesLabel = "Value";
  var timeSeriesLabel = "Time";
  var xSeriesOpts = {
    show: true,
    scale: "x",
    auto: false,
    sorted: 1,
    //	label: "Time",
    //	value: v => stamp(new Date(v * 1e3)),
    // internal caches
    min: inf,
    max: -inf,
    idxs: []
  };
  function numAxisVals(self, splits, axisIdx, foundSpace, foundIncr) {
    return splits.map((v4) => v4 == null ? "" : fmtNum(v4));
  }
  function numAxisSplits(self, axisIdx, scaleMin, scaleMax, foundIncr, foundSpace, forceMin) {
    let splits = [];
    let numDec = fixedDec.get(foundIncr) || 0;
    scaleMin = forceMin ? scaleMin : roundDec(incrRoundUp(scaleMin, foundIncr), numDec);
    for (let val = scaleMin; val <= scaleMax; val = roundDec(val + foundIncr, numDec))
      splits.push(Object.is(val, -0) ? 0 : val);
    return splits;
  }
  function logAxisSplits(self, axisIdx, scaleMin, scaleMax, foundIncr, foundSpace, forceMin) {
    const splits = [];
    const logBase = self.scales[self.axes[axisIdx].scale].log;
    const logFn = logBase == 10 ? log10 : log2;
    const exp = floor(logFn(scaleMin));
    foundIncr = pow(logBase, exp);
    if (logBase == 10)
      foundIncr = numIncrs[closestIdx(foundIncr, numIncrs)];
    let split2 = scaleMin;
    let nextMagIncr = foundIncr * logBase;
    if (logBase == 10)
      nextMagIncr = numIncrs[closestIdx(nextMagIncr, numIncrs)];
    do {
      splits.push(split2);
      split2 = split2 + foundIncr;
      if (logBase == 10 && !fixedDec.has(split2))
        split2 = roundDec(split2, fixedDec.get(foundIncr));
      if (split2 >= nextMagIncr) {
        foundIncr = split2;
        nextMagIncr = foundIncr * logBase;
        if (logBase == 10)
          nextMagIncr = numIncrs[closestIdx(nextMagIncr, numIncrs)];
      }
    } while (split2 <= scaleMax);
    return splits;
  }
  function asinhAxisSplits(self, axisIdx, scaleMin, scaleMax, foundIncr, foundSpace, forceMin) {
    let sc = self.scales[self.axes[axisIdx].scale];
    let linthresh = sc.asinh;
    let posSplits = scaleMax > linthresh ? logAxisSplits(self, axisIdx, max(linthresh, scaleMin), scaleMax, foundIncr) : [linthresh];
    let zero = scaleMax >= 0 && scaleMin <= 0 ? [0] : [];
    let negSplits = scaleMin < -linthresh ? logAxisSplits(self, axisIdx, max(linthresh, -scaleMax), -scaleMin, foundIncr) : [linthresh];
    return negSplits.reverse().map((v4) => -v4).concat(zero, posSplits);
  }
  var RE_ALL = /./;
  var RE_12357 = /[12357]/;
  var RE_125 = /[125]/;
  var RE_1 = /1/;
  var _filt = (splits, distr, re, keepMod) => splits.map((v4, i4) => distr == 4 && v4 == 0 || i4 % keepMod == 0 && re.test(v4.toExponential()[v4 < 0 ? 1 : 0]) ? v4 : null);
  function log10AxisValsFilt(self, splits, axisIdx, foundSpace, foundIncr) {
    let axis = self.axes[axisIdx];
    let scaleKey = axis.scale;
    let sc = self.scales[scaleKey];
    let valToPos = self.valToPos;
    let minSpace = axis._space;
    let _10 = valToPos(10, scaleKey);
    let re = valToPos(9, scaleKey) - _10 >= minSpace ? RE_ALL : valToPos(7, scaleKey) - _10 >= minSpace ? RE_12357 : valToPos(5, scaleKey) - _10 >= minSpace ? RE_125 : RE_1;
    if (re == RE_1) {
      let magSpace = abs(valToPos(1, scaleKey) - _10);
      if (magSpace < minSpace)
        return _filt(splits.slice().reverse(), sc.distr, re, ceil(minSpace / magSpace)).reverse();
    }
    return _filt(splits, sc.distr, re, 1);
  }
  function log2AxisValsFilt(self, splits, axisIdx, foundSpace, foundIncr) {
    let axis = self.axes[axisIdx];
    let scaleKey = axis.scale;
    let minSpace = axis._space;
    let valToPos = self.valToPos;
    let magSpace = abs(valToPos(1, scaleKey) - valToPos(2, scaleKey));
    if (magSpace < minSpace)
      return _filt(splits.slice().reverse(), 3, RE_ALL, ceil(minSpace / magSpace)).reverse();
    return splits;
  }
  function numSeriesVal(self, val, seriesIdx, dataIdx) {
    return dataIdx == null ? LEGEND_DISP : val == null ? "" : fmtNum(val);
  }
  var yAxisOpts = {
    show: true,
    scale: "y",
    stroke: hexBlack,
    space: 30,
    gap: 5,
    alignTo: 1,
    size: 50,
    labelGap: 0,
    labelSize: 30,
    labelFont,
    side: 3,
    //	class: "y-vals",
    //	incrs: numIncrs,
    //	values: (vals, space) => vals,
    //	filter: retArg1,
    grid,
    ticks,
    border,
    font,
    lineGap,
    rotate: 0
  };
  function ptDia(width, mult) {
    let dia = 3 + (width || 1) * 2;
    return roundDec(dia * mult, 3);
  }
  function seriesPointsShow(self, si) {
    let { scale, idxs } = self.series[0];
    let xData = self._data[0];
    let p0 = self.valToPos(xData[idxs[0]], scale, true);
    let p1 = self.valToPos(xData[idxs[1]], scale, true);
    let dim = abs(p1 - p0);
    let s4 = self.series[si];
    let maxPts = dim / (s4.points.space * pxRatio);
    return idxs[1] - idxs[0] <= maxPts;
  }
  var facet = {
    scale: null,
    auto: true,
    sorted: 0,
    // internal caches
    min: inf,
    max: -inf
  };
  var gaps = (self, seriesIdx, idx0, idx1, nullGaps) => nullGaps;
  var xySeriesOpts = {
    show: true,
    auto: true,
    sorted: 0,
    gaps,
    alpha: 1,
    facets: [
      assign({}, facet, { scale: "x" }),
      assign({}, facet, { scale: "y" })
    ]
  };
  var ySeriesOpts = {
    scale: "y",
    auto: true,
    sorted: 0,
    show: true,
    spanGaps: false,
    gaps,
    alpha: 1,
    points: {
      show: seriesPointsShow,
      filter: null
      //  paths:
      //	stroke: "#000",
      //	fill: "#fff",
      //	width: 1,
      //	size: 10,
    },
    //	label: "Value",
    //	value: v => v,
    values: null,
    // internal caches
    min: inf,
    max: -inf,
    idxs: [],
    path: null,
    clip: null
  };
  function clampScale(self, val, scaleMin, scaleMax, scaleKey) {
    return scaleMin / 10;
  }
  var xScaleOpts = {
    time: FEAT_TIME,
    auto: true,
    distr: 1,
    log: 10,
    asinh: 1,
    min: null,
    max: null,
    dir: 1,
    ori: 0
  };
  var yScaleOpts = assign({}, xScaleOpts, {
    time: false,
    ori: 1
  });
  var syncs = {};
  function _sync(key, opts) {
    let s4 = syncs[key];
    if (!s4) {
      s4 = {
        key,
        plots: [],
        sub(plot) {
          s4.plots.push(plot);
        },
        unsub(plot) {
          s4.plots = s4.plots.filter((c4) => c4 != plot);
        },
        pub(type, self, x4, y5, w4, h4, i4) {
          for (let j4 = 0; j4 < s4.plots.length; j4++)
            s4.plots[j4] != self && s4.plots[j4].pub(type, self, x4, y5, w4, h4, i4);
        }
      };
      if (key != null)
        syncs[key] = s4;
    }
    return s4;
  }
  var BAND_CLIP_FILL = 1 << 0;
  var BAND_CLIP_STROKE = 1 << 1;
  function orient(u4, seriesIdx, cb) {
    const mode = u4.mode;
    const series = u4.series[seriesIdx];
    const data = mode == 2 ? u4._data[seriesIdx] : u4._data;
    const scales = u4.scales;
    const bbox = u4.bbox;
    let dx = data[0], dy = mode == 2 ? data[1] : data[seriesIdx], sx = mode == 2 ? scales[series.facets[0].scale] : scales[u4.series[0].scale], sy = mode == 2 ? scales[series.facets[1].scale] : scales[series.scale], l4 = bbox.left, t4 = bbox.top, w4 = bbox.width, h4 = bbox.height, H2 = u4.valToPosH, V2 = u4.valToPosV;
    return sx.ori == 0 ? cb(
      series,
      dx,
      dy,
      sx,
      sy,
      H2,
      V2,
      l4,
      t4,
      w4,
      h4,
      moveToH,
      lineToH,
      rectH,
      arcH,
      bezierCurveToH
    ) : cb(
      series,
      dx,
      dy,
      sx,
      sy,
      V2,
      H2,
      t4,
      l4,
      h4,
      w4,
      moveToV,
      lineToV,
      rectV,
      arcV,
      bezierCurveToV
    );
  }
  function bandFillClipDirs(self, seriesIdx) {
    let fillDir = 0;
    let clipDirs = 0;
    let bands = ifNull(self.bands, EMPTY_ARR);
    for (let i4 = 0; i4 < bands.length; i4++) {
      let b4 = bands[i4];
      if (b4.series[0] == seriesIdx)
        fillDir = b4.dir;
      else if (b4.series[1] == seriesIdx) {
        if (b4.dir == 1)
          clipDirs |= 1;
        else
          clipDirs |= 2;
      }
    }
    return [
      fillDir,
      clipDirs == 1 ? -1 : (
        // neg only
        clipDirs == 2 ? 1 : (
          // pos only
          clipDirs == 3 ? 2 : (
            // both
            0
          )
        )
      )
    ];
  }
  function seriesFillTo(self, seriesIdx, dataMin, dataMax, bandFillDir) {
    let mode = self.mode;
    let series = self.series[seriesIdx];
    let scaleKey = mode == 2 ? series.facets[1].scale : series.scale;
    let scale = self.scales[scaleKey];
    return bandFillDir == -1 ? scale.min : bandFillDir == 1 ? scale.max : scale.distr == 3 ? scale.dir == 1 ? scale.min : scale.max : 0;
  }
  function clipBandLine(self, seriesIdx, idx0, idx1, strokePath, clipDir) {
    return orient(self, seriesIdx, (series, dataX, dataY, scaleX, scaleY, valToPosX, valToPosY, xOff, yOff, xDim, yDim) => {
      let pxRound = series.pxRound;
      const dir = scaleX.dir * (scaleX.ori == 0 ? 1 : -1);
      const lineTo = scaleX.ori == 0 ? lineToH : lineToV;
      let frIdx, toIdx;
      if (dir == 1) {
        frIdx = idx0;
        toIdx = idx1;
      } else {
        frIdx = idx1;
        toIdx = idx0;
      }
      let x0 = pxRound(valToPosX(dataX[frIdx], scaleX, xDim, xOff));
      let y0 = pxRound(valToPosY(dataY[frIdx], scaleY, yDim, yOff));
      let x1 = pxRound(valToPosX(dataX[toIdx], scaleX, xDim, xOff));
      let yLimit = pxRound(valToPosY(clipDir == 1 ? scaleY.max : scaleY.min, scaleY, yDim, yOff));
      let clip = new Path2D(strokePath);
      lineTo(clip, x1, yLimit);
      lineTo(clip, x0, yLimit);
      lineTo(clip, x0, y0);
      return clip;
    });
  }
  function clipGaps(gaps2, ori, plotLft, plotTop, plotWid, plotHgt) {
    let clip = null;
    if (gaps2.length > 0) {
      clip = new Path2D();
      const rect2 = ori == 0 ? rectH : rectV;
      let prevGapEnd = plotLft;
      for (let i4 = 0; i4 < gaps2.length; i4++) {
        let g4 = gaps2[i4];
        if (g4[1] > g4[0]) {
          let w5 = g4[0] - prevGapEnd;
          w5 > 0 && rect2(clip, prevGapEnd, plotTop, w5, plotTop + plotHgt);
          prevGapEnd = g4[1];
        }
      }
      let w4 = plotLft + plotWid - prevGapEnd;
      let maxStrokeWidth = 10;
      w4 > 0 && rect2(clip, prevGapEnd, plotTop - maxStrokeWidth / 2, w4, plotTop + plotHgt + maxStrokeWidth);
    }
    return clip;
  }
  function addGap(gaps2, fromX, toX) {
    let prevGap = gaps2[gaps2.length - 1];
    if (prevGap && prevGap[0] == fromX)
      prevGap[1] = toX;
    else
      gaps2.push([fromX, toX]);
  }
  function findGaps(xs, ys, idx0, idx1, dir, pixelForX, align) {
    let gaps2 = [];
    let len = xs.length;
    for (let i4 = dir == 1 ? idx0 : idx1; i4 >= idx0 && i4 <= idx1; i4 += dir) {
      let yVal = ys[i4];
      if (yVal === null) {
        let fr = i4, to = i4;
        if (dir == 1) {
          while (++i4 <= idx1 && ys[i4] === null)
            to = i4;
        } else {
          while (--i4 >= idx0 && ys[i4] === null)
            to = i4;
        }
        let frPx = pixelForX(xs[fr]);
        let toPx = to == fr ? frPx : pixelForX(xs[to]);
        let fri2 = fr - dir;
        let frPx2 = align <= 0 && fri2 >= 0 && fri2 < len ? pixelForX(xs[fri2]) : frPx;
        frPx = frPx2;
        let toi2 = to + dir;
        let toPx2 = align >= 0 && toi2 >= 0 && toi2 < len ? pixelForX(xs[toi2]) : toPx;
        toPx = toPx2;
        if (toPx >= frPx)
          gaps2.push([frPx, toPx]);
      }
    }
    return gaps2;
  }
  function pxRoundGen(pxAlign) {
    return pxAlign == 0 ? retArg0 : pxAlign == 1 ? round : (v4) => incrRound(v4, pxAlign);
  }
  function rect(ori) {
    let moveTo = ori == 0 ? moveToH : moveToV;
    let arcTo = ori == 0 ? (p4, x1, y1, x22, y22, r4) => {
      p4.arcTo(x1, y1, x22, y22, r4);
    } : (p4, y1, x1, y22, x22, r4) => {
      p4.arcTo(x1, y1, x22, y22, r4);
    };
    let rect2 = ori == 0 ? (p4, x4, y5, w4, h4) => {
      p4.rect(x4, y5, w4, h4);
    } : (p4, y5, x4, h4, w4) => {
      p4.rect(x4, y5, w4, h4);
    };
    return (p4, x4, y5, w4, h4, endRad = 0, baseRad = 0) => {
      if (endRad == 0 && baseRad == 0)
        rect2(p4, x4, y5, w4, h4);
      else {
        endRad = min(endRad, w4 / 2, h4 / 2);
        baseRad = min(baseRad, w4 / 2, h4 / 2);
        moveTo(p4, x4 + endRad, y5);
        arcTo(p4, x4 + w4, y5, x4 + w4, y5 + h4, endRad);
        arcTo(p4, x4 + w4, y5 + h4, x4, y5 + h4, baseRad);
        arcTo(p4, x4, y5 + h4, x4, y5, baseRad);
        arcTo(p4, x4, y5, x4 + w4, y5, endRad);
        p4.closePath();
      }
    };
  }
  var moveToH = (p4, x4, y5) => {
    p4.moveTo(x4, y5);
  };
  var moveToV = (p4, y5, x4) => {
    p4.moveTo(x4, y5);
  };
  var lineToH = (p4, x4, y5) => {
    p4.lineTo(x4, y5);
  };
  var lineToV = (p4, y5, x4) => {
    p4.lineTo(x4, y5);
  };
  var rectH = rect(0);
  var rectV = rect(1);
  var arcH = (p4, x4, y5, r4, startAngle, endAngle) => {
    p4.arc(x4, y5, r4, startAngle, endAngle);
  };
  var arcV = (p4, y5, x4, r4, startAngle, endAngle) => {
    p4.arc(x4, y5, r4, startAngle, endAngle);
  };
  var bezierCurveToH = (p4, bp1x, bp1y, bp2x, bp2y, p2x, p2y) => {
    p4.bezierCurveTo(bp1x, bp1y, bp2x, bp2y, p2x, p2y);
  };
  var bezierCurveToV = (p4, bp1y, bp1x, bp2y, bp2x, p2y, p2x) => {
    p4.bezierCurveTo(bp1x, bp1y, bp2x, bp2y, p2x, p2y);
  };
  function points(opts) {
    return (u4, seriesIdx, idx0, idx1, filtIdxs) => {
      return orient(u4, seriesIdx, (series, dataX, dataY, scaleX, scaleY, valToPosX, valToPosY, xOff, yOff, xDim, yDim) => {
        let { pxRound, points: points2 } = series;
        let moveTo, arc;
        if (scaleX.ori == 0) {
          moveTo = moveToH;
          arc = arcH;
        } else {
          moveTo = moveToV;
          arc = arcV;
        }
        const width = roundDec(points2.width * pxRatio, 3);
        let rad = (points2.size - points2.width) / 2 * pxRatio;
        let dia = roundDec(rad * 2, 3);
        let fill = new Path2D();
        let clip = new Path2D();
        let { left: lft, top, width: wid, height: hgt } = u4.bbox;
        rectH(
          clip,
          lft - dia,
          top - dia,
          wid + dia * 2,
          hgt + dia * 2
        );
        const drawPoint = (pi) => {
          if (dataY[pi] != null) {
            let x4 = pxRound(valToPosX(dataX[pi], scaleX, xDim, xOff));
            let y5 = pxRound(valToPosY(dataY[pi], scaleY, yDim, yOff));
            moveTo(fill, x4 + rad, y5);
            arc(fill, x4, y5, rad, 0, PI * 2);
          }
        };
        if (filtIdxs)
          filtIdxs.forEach(drawPoint);
        else {
          for (let pi = idx0; pi <= idx1; pi++)
            drawPoint(pi);
        }
        return {
          stroke: width > 0 ? fill : null,
          fill,
          clip,
          flags: BAND_CLIP_FILL | BAND_CLIP_STROKE
        };
      });
    };
  }
  function _drawAcc(lineTo) {
    return (stroke, accX, minY, maxY, inY, outY) => {
      if (minY != maxY) {
        if (inY != minY && outY != minY)
          lineTo(stroke, accX, minY);
        if (inY != maxY && outY != maxY)
          lineTo(stroke, accX, maxY);
        lineTo(stroke, accX, outY);
      }
    };
  }
  var drawAccH = _drawAcc(lineToH);
  var drawAccV = _drawAcc(lineToV);
  function linear(opts) {
    const alignGaps = ifNull(opts?.alignGaps, 0);
    return (u4, seriesIdx, idx0, idx1) => {
      return orient(u4, seriesIdx, (series, dataX, dataY, scaleX, scaleY, valToPosX, valToPosY, xOff, yOff, xDim, yDim) => {
        [idx0, idx1] = nonNullIdxs(dataY, idx0, idx1);
        let pxRound = series.pxRound;
        let pixelForX = (val) => pxRound(valToPosX(val, scaleX, xDim, xOff));
        let pixelForY = (val) => pxRound(valToPosY(val, scaleY, yDim, yOff));
        let lineTo, drawAcc;
        if (scaleX.ori == 0) {
          lineTo = lineToH;
          drawAcc = drawAccH;
        } else {
          lineTo = lineToV;
          drawAcc = drawAccV;
        }
        const dir = scaleX.dir * (scaleX.ori == 0 ? 1 : -1);
        const _paths = { stroke: new Path2D(), fill: null, clip: null, band: null, gaps: null, flags: BAND_CLIP_FILL };
        const stroke = _paths.stroke;
        let hasGap = false;
        const decimate = idx1 - idx0 >= xDim * 4;
        if (decimate) {
          let xForPixel = (pos) => u4.posToVal(pos, scaleX.key, true);
          let minY = null, maxY = null, inY, outY, drawnAtX;
          let accX = pixelForX(dataX[dir == 1 ? idx0 : idx1]);
          let idx0px = pixelForX(dataX[idx0]);
          let idx1px = pixelForX(dataX[idx1]);
          let nextAccXVal = xForPixel(dir == 1 ? idx0px + 1 : idx1px - 1);
          for (let i4 = dir == 1 ? idx0 : idx1; i4 >= idx0 && i4 <= idx1; i4 += dir) {
            let xVal = dataX[i4];
            let reuseAccX = dir == 1 ? xVal < nextAccXVal : xVal > nextAccXVal;
            let x4 = reuseAccX ? accX : pixelForX(xVal);
            let yVal = dataY[i4];
            if (x4 == accX) {
              if (yVal != null) {
                outY = yVal;
                if (minY == null) {
                  lineTo(stroke, x4, pixelForY(outY));
                  inY = minY = maxY = outY;
                } else {
                  if (outY < minY)
                    minY = outY;
                  else if (outY > maxY)
                    maxY = outY;
                }
              } else {
                if (yVal === null)
                  hasGap = true;
              }
            } else {
              if (minY != null)
                drawAcc(stroke, accX, pixelForY(minY), pixelForY(maxY), pixelForY(inY), pixelForY(outY));
              if (yVal != null) {
                outY = yVal;
                lineTo(stroke, x4, pixelForY(outY));
                minY = maxY = inY = outY;
              } else {
                minY = maxY = null;
                if (yVal === null)
                  hasGap = true;
              }
              accX = x4;
              nextAccXVal = xForPixel(accX + dir);
            }
          }
          if (minY != null && minY != maxY && drawnAtX != accX)
            drawAcc(stroke, accX, pixelForY(minY), pixelForY(maxY), pixelForY(inY), pixelForY(outY));
        } else {
          for (let i4 = dir == 1 ? idx0 : idx1; i4 >= idx0 && i4 <= idx1; i4 += dir) {
            let yVal = dataY[i4];
            if (yVal === null)
              hasGap = true;
            else if (yVal != null)
              lineTo(stroke, pixelForX(dataX[i4]), pixelForY(yVal));
          }
        }
        let [bandFillDir, bandClipDir] = bandFillClipDirs(u4, seriesIdx);
        if (series.fill != null || bandFillDir != 0) {
          let fill = _paths.fill = new Path2D(stroke);
          let fillToVal = series.fillTo(u4, seriesIdx, series.min, series.max, bandFillDir);
          let fillToY = pixelForY(fillToVal);
          let frX = pixelForX(dataX[idx0]);
          let toX = pixelForX(dataX[idx1]);
          if (dir == -1)
            [toX, frX] = [frX, toX];
          lineTo(fill, toX, fillToY);
          lineTo(fill, frX, fillToY);
        }
        if (!series.spanGaps) {
          let gaps2 = [];
          hasGap && gaps2.push(...findGaps(dataX, dataY, idx0, idx1, dir, pixelForX, alignGaps));
          _paths.gaps = gaps2 = series.gaps(u4, seriesIdx, idx0, idx1, gaps2);
          _paths.clip = clipGaps(gaps2, scaleX.ori, xOff, yOff, xDim, yDim);
        }
        if (bandClipDir != 0) {
          _paths.band = bandClipDir == 2 ? [
            clipBandLine(u4, seriesIdx, idx0, idx1, stroke, -1),
            clipBandLine(u4, seriesIdx, idx0, idx1, stroke, 1)
          ] : clipBandLine(u4, seriesIdx, idx0, idx1, stroke, bandClipDir);
        }
        return _paths;
      });
    };
  }
  function stepped(opts) {
    const align = ifNull(opts.align, 1);
    const ascDesc = ifNull(opts.ascDesc, false);
    const alignGaps = ifNull(opts.alignGaps, 0);
    const extend = ifNull(opts.extend, false);
    return (u4, seriesIdx, idx0, idx1) => {
      return orient(u4, seriesIdx, (series, dataX, dataY, scaleX, scaleY, valToPosX, valToPosY, xOff, yOff, xDim, yDim) => {
        [idx0, idx1] = nonNullIdxs(dataY, idx0, idx1);
        let pxRound = series.pxRound;
        let { left, width } = u4.bbox;
        let pixelForX = (val) => pxRound(valToPosX(val, scaleX, xDim, xOff));
        let pixelForY = (val) => pxRound(valToPosY(val, scaleY, yDim, yOff));
        let lineTo = scaleX.ori == 0 ? lineToH : lineToV;
        const _paths = { stroke: new Path2D(), fill: null, clip: null, band: null, gaps: null, flags: BAND_CLIP_FILL };
        const stroke = _paths.stroke;
        const dir = scaleX.dir * (scaleX.ori == 0 ? 1 : -1);
        let prevYPos = pixelForY(dataY[dir == 1 ? idx0 : idx1]);
        let firstXPos = pixelForX(dataX[dir == 1 ? idx0 : idx1]);
        let prevXPos = firstXPos;
        let firstXPosExt = firstXPos;
        if (extend && align == -1) {
          firstXPosExt = left;
          lineTo(stroke, firstXPosExt, prevYPos);
        }
        lineTo(stroke, firstXPos, prevYPos);
        for (let i4 = dir == 1 ? idx0 : idx1; i4 >= idx0 && i4 <= idx1; i4 += dir) {
          let yVal1 = dataY[i4];
          if (yVal1 == null)
            continue;
          let x1 = pixelForX(dataX[i4]);
          let y1 = pixelForY(yVal1);
          if (align == 1)
            lineTo(stroke, x1, prevYPos);
          else
            lineTo(stroke, prevXPos, y1);
          lineTo(stroke, x1, y1);
          prevYPos = y1;
          prevXPos = x1;
        }
        let prevXPosExt = prevXPos;
        if (extend && align == 1) {
          prevXPosExt = left + width;
          lineTo(stroke, prevXPosExt, prevYPos);
        }
        let [bandFillDir, bandClipDir] = bandFillClipDirs(u4, seriesIdx);
        if (series.fill != null || bandFillDir != 0) {
          let fill = _paths.fill = new Path2D(stroke);
          let fillTo = series.fillTo(u4, seriesIdx, series.min, series.max, bandFillDir);
          let fillToY = pixelForY(fillTo);
          lineTo(fill, prevXPosExt, fillToY);
          lineTo(fill, firstXPosExt, fillToY);
        }
        if (!series.spanGaps) {
          let gaps2 = [];
          gaps2.push(...findGaps(dataX, dataY, idx0, idx1, dir, pixelForX, alignGaps));
          let halfStroke = series.width * pxRatio / 2;
          let startsOffset = ascDesc || align == 1 ? halfStroke : -halfStroke;
          let endsOffset = ascDesc || align == -1 ? -halfStroke : halfStroke;
          gaps2.forEach((g4) => {
            g4[0] += startsOffset;
            g4[1] += endsOffset;
          });
          _paths.gaps = gaps2 = series.gaps(u4, seriesIdx, idx0, idx1, gaps2);
          _paths.clip = clipGaps(gaps2, scaleX.ori, xOff, yOff, xDim, yDim);
        }
        if (bandClipDir != 0) {
          _paths.band = bandClipDir == 2 ? [
            clipBandLine(u4, seriesIdx, idx0, idx1, stroke, -1),
            clipBandLine(u4, seriesIdx, idx0, idx1, stroke, 1)
          ] : clipBandLine(u4, seriesIdx, idx0, idx1, stroke, bandClipDir);
        }
        return _paths;
      });
    };
  }
  function findColWidth(dataX, dataY, valToPosX, scaleX, xDim, xOff, colWid = inf) {
    if (dataX.length > 1) {
      let prevIdx = null;
      for (let i4 = 0, minDelta = Infinity; i4 < dataX.length; i4++) {
        if (dataY[i4] !== void 0) {
          if (prevIdx != null) {
            let delta = abs(dataX[i4] - dataX[prevIdx]);
            if (delta < minDelta) {
              minDelta = delta;
              colWid = abs(valToPosX(dataX[i4], scaleX, xDim, xOff) - valToPosX(dataX[prevIdx], scaleX, xDim, xOff));
            }
          }
          prevIdx = i4;
        }
      }
    }
    return colWid;
  }
  function bars(opts) {
    opts = opts || EMPTY_OBJ;
    const size = ifNull(opts.size, [0.6, inf, 1]);
    const align = opts.align || 0;
    const _extraGap = opts.gap || 0;
    let ro = opts.radius;
    ro = // [valueRadius, baselineRadius]
    ro == null ? [0, 0] : typeof ro == "number" ? [ro, 0] : ro;
    const radiusFn = fnOrSelf(ro);
    const gapFactor = 1 - size[0];
    const _maxWidth = ifNull(size[1], inf);
    const _minWidth = ifNull(size[2], 1);
    const disp = ifNull(opts.disp, EMPTY_OBJ);
    const _each = ifNull(opts.each, (_6) => {
    });
    const { fill: dispFills, stroke: dispStrokes } = disp;
    return (u4, seriesIdx, idx0, idx1) => {
      return orient(u4, seriesIdx, (series, dataX, dataY, scaleX, scaleY, valToPosX, valToPosY, xOff, yOff, xDim, yDim) => {
        let pxRound = series.pxRound;
        let _align = align;
        let extraGap = _extraGap * pxRatio;
        let maxWidth = _maxWidth * pxRatio;
        let minWidth = _minWidth * pxRatio;
        let valRadius, baseRadius;
        if (scaleX.ori == 0)
          [valRadius, baseRadius] = radiusFn(u4, seriesIdx);
        else
          [baseRadius, valRadius] = radiusFn(u4, seriesIdx);
        const _dirX = scaleX.dir * (scaleX.ori == 0 ? 1 : -1);
        let rect2 = scaleX.ori == 0 ? rectH : rectV;
        let each = scaleX.ori == 0 ? _each : (u5, seriesIdx2, i4, top, lft, hgt, wid) => {
          _each(u5, seriesIdx2, i4, lft, top, wid, hgt);
        };
        let band = ifNull(u4.bands, EMPTY_ARR).find((b4) => b4.series[0] == seriesIdx);
        let fillDir = band != null ? band.dir : 0;
        let fillTo = series.fillTo(u4, seriesIdx, series.min, series.max, fillDir);
        let fillToY = pxRound(valToPosY(fillTo, scaleY, yDim, yOff));
        let xShift, barWid, fullGap, colWid = xDim;
        let strokeWidth = pxRound(series.width * pxRatio);
        let multiPath = false;
        let fillColors = null;
        let fillPaths = null;
        let strokeColors = null;
        let strokePaths = null;
        if (dispFills != null && (strokeWidth == 0 || dispStrokes != null)) {
          multiPath = true;
          fillColors = dispFills.values(u4, seriesIdx, idx0, idx1);
          fillPaths = /* @__PURE__ */ new Map();
          new Set(fillColors).forEach((color) => {
            if (color != null)
              fillPaths.set(color, new Path2D());
          });
          if (strokeWidth > 0) {
            strokeColors = dispStrokes.values(u4, seriesIdx, idx0, idx1);
            strokePaths = /* @__PURE__ */ new Map();
            new Set(strokeColors).forEach((color) => {
              if (color != null)
                strokePaths.set(color, new Path2D());
            });
          }
        }
        let { x0, size: size2 } = disp;
        if (x0 != null && size2 != null) {
          _align = 1;
          dataX = x0.values(u4, seriesIdx, idx0, idx1);
          if (x0.unit == 2)
            dataX = dataX.map((pct) => u4.posToVal(xOff + pct * xDim, scaleX.key, true));
          let sizes = size2.values(u4, seriesIdx, idx0, idx1);
          if (size2.unit == 2)
            barWid = sizes[0] * xDim;
          else
            barWid = valToPosX(sizes[0], scaleX, xDim, xOff) - valToPosX(0, scaleX, xDim, xOff);
          colWid = findColWidth(dataX, dataY, valToPosX, scaleX, xDim, xOff, colWid);
          let gapWid = colWid - barWid;
          fullGap = gapWid + extraGap;
        } else {
          colWid = findColWidth(dataX, dataY, valToPosX, scaleX, xDim, xOff, colWid);
          let gapWid = colWid * gapFactor;
          fullGap = gapWid + extraGap;
          barWid = colWid - fullGap;
        }
        if (fullGap < 1)
          fullGap = 0;
        if (strokeWidth >= barWid / 2)
          strokeWidth = 0;
        if (fullGap < 5)
          pxRound = retArg0;
        let insetStroke = fullGap > 0;
        let rawBarWid = colWid - fullGap - (insetStroke ? strokeWidth : 0);
        barWid = pxRound(clamp(rawBarWid, minWidth, maxWidth));
        xShift = (_align == 0 ? barWid / 2 : _align == _dirX ? 0 : barWid) - _align * _dirX * ((_align == 0 ? extraGap / 2 : 0) + (insetStroke ? strokeWidth / 2 : 0));
        const _paths = { stroke: null, fill: null, clip: null, band: null, gaps: null, flags: 0 };
        const stroke = multiPath ? null : new Path2D();
        let dataY0 = null;
        if (band != null)
          dataY0 = u4.data[band.series[1]];
        else {
          let { y0, y1 } = disp;
          if (y0 != null && y1 != null) {
            dataY = y1.values(u4, seriesIdx, idx0, idx1);
            dataY0 = y0.values(u4, seriesIdx, idx0, idx1);
          }
        }
        let radVal = valRadius * barWid;
        let radBase = baseRadius * barWid;
        for (let i4 = _dirX == 1 ? idx0 : idx1; i4 >= idx0 && i4 <= idx1; i4 += _dirX) {
          let yVal = dataY[i4];
          if (yVal == null)
            continue;
          if (dataY0 != null) {
            let yVal0 = dataY0[i4] ?? 0;
            if (yVal - yVal0 == 0)
              continue;
            fillToY = valToPosY(yVal0, scaleY, yDim, yOff);
          }
          let xVal = scaleX.distr != 2 || disp != null ? dataX[i4] : i4;
          let xPos = valToPosX(xVal, scaleX, xDim, xOff);
          let yPos = valToPosY(ifNull(yVal, fillTo), scaleY, yDim, yOff);
          let lft = pxRound(xPos - xShift);
          let btm = pxRound(max(yPos, fillToY));
          let top = pxRound(min(yPos, fillToY));
          let barHgt = btm - top;
          if (yVal != null) {
            let rv = yVal < 0 ? radBase : radVal;
            let rb = yVal < 0 ? radVal : radBase;
            if (multiPath) {
              if (strokeWidth > 0 && strokeColors[i4] != null)
                rect2(strokePaths.get(strokeColors[i4]), lft, top + floor(strokeWidth / 2), barWid, max(0, barHgt - strokeWidth), rv, rb);
              if (fillColors[i4] != null)
                rect2(fillPaths.get(fillColors[i4]), lft, top + floor(strokeWidth / 2), barWid, max(0, barHgt - strokeWidth), rv, rb);
            } else
              rect2(stroke, lft, top + floor(strokeWidth / 2), barWid, max(0, barHgt - strokeWidth), rv, rb);
            each(
              u4,
              seriesIdx,
              i4,
              lft - strokeWidth / 2,
              top,
              barWid + strokeWidth,
              barHgt
            );
          }
        }
        if (strokeWidth > 0)
          _paths.stroke = multiPath ? strokePaths : stroke;
        else if (!multiPath) {
          _paths._fill = series.width == 0 ? series._fill : series._stroke ?? series._fill;
          _paths.width = 0;
        }
        _paths.fill = multiPath ? fillPaths : stroke;
        return _paths;
      });
    };
  }
  function splineInterp(interp, opts) {
    const alignGaps = ifNull(opts?.alignGaps, 0);
    return (u4, seriesIdx, idx0, idx1) => {
      return orient(u4, seriesIdx, (series, dataX, dataY, scaleX, scaleY, valToPosX, valToPosY, xOff, yOff, xDim, yDim) => {
        [idx0, idx1] = nonNullIdxs(dataY, idx0, idx1);
        let pxRound = series.pxRound;
        let pixelForX = (val) => pxRound(valToPosX(val, scaleX, xDim, xOff));
        let pixelForY = (val) => pxRound(valToPosY(val, scaleY, yDim, yOff));
        let moveTo, bezierCurveTo, lineTo;
        if (scaleX.ori == 0) {
          moveTo = moveToH;
          lineTo = lineToH;
          bezierCurveTo = bezierCurveToH;
        } else {
          moveTo = moveToV;
          lineTo = lineToV;
          bezierCurveTo = bezierCurveToV;
        }
        const dir = scaleX.dir * (scaleX.ori == 0 ? 1 : -1);
        let firstXPos = pixelForX(dataX[dir == 1 ? idx0 : idx1]);
        let prevXPos = firstXPos;
        let xCoords = [];
        let yCoords = [];
        for (let i4 = dir == 1 ? idx0 : idx1; i4 >= idx0 && i4 <= idx1; i4 += dir) {
          let yVal = dataY[i4];
          if (yVal != null) {
            let xVal = dataX[i4];
            let xPos = pixelForX(xVal);
            xCoords.push(prevXPos = xPos);
            yCoords.push(pixelForY(dataY[i4]));
          }
        }
        const _paths = { stroke: interp(xCoords, yCoords, moveTo, lineTo, bezierCurveTo, pxRound), fill: null, clip: null, band: null, gaps: null, flags: BAND_CLIP_FILL };
        const stroke = _paths.stroke;
        let [bandFillDir, bandClipDir] = bandFillClipDirs(u4, seriesIdx);
        if (series.fill != null || bandFillDir != 0) {
          let fill = _paths.fill = new Path2D(stroke);
          let fillTo = series.fillTo(u4, seriesIdx, series.min, series.max, bandFillDir);
          let fillToY = pixelForY(fillTo);
          lineTo(fill, prevXPos, fillToY);
          lineTo(fill, firstXPos, fillToY);
        }
        if (!series.spanGaps) {
          let gaps2 = [];
          gaps2.push(...findGaps(dataX, dataY, idx0, idx1, dir, pixelForX, alignGaps));
          _paths.gaps = gaps2 = series.gaps(u4, seriesIdx, idx0, idx1, gaps2);
          _paths.clip = clipGaps(gaps2, scaleX.ori, xOff, yOff, xDim, yDim);
        }
        if (bandClipDir != 0) {
          _paths.band = bandClipDir == 2 ? [
            clipBandLine(u4, seriesIdx, idx0, idx1, stroke, -1),
            clipBandLine(u4, seriesIdx, idx0, idx1, stroke, 1)
          ] : clipBandLine(u4, seriesIdx, idx0, idx1, stroke, bandClipDir);
        }
        return _paths;
      });
    };
  }
  function monotoneCubic(opts) {
    return splineInterp(_monotoneCubic, opts);
  }
  function _monotoneCubic(xs, ys, moveTo, lineTo, bezierCurveTo, pxRound) {
    const n3 = xs.length;
    if (n3 < 2)
      return null;
    const path = new Path2D();
    moveTo(path, xs[0], ys[0]);
    if (n3 == 2)
      lineTo(path, xs[1], ys[1]);
    else {
      let ms = Array(n3), ds = Array(n3 - 1), dys = Array(n3 - 1), dxs = Array(n3 - 1);
      for (let i4 = 0; i4 < n3 - 1; i4++) {
        dys[i4] = ys[i4 + 1] - ys[i4];
        dxs[i4] = xs[i4 + 1] - xs[i4];
        ds[i4] = dys[i4] / dxs[i4];
      }
      ms[0] = ds[0];
      for (let i4 = 1; i4 < n3 - 1; i4++) {
        if (ds[i4] === 0 || ds[i4 - 1] === 0 || ds[i4 - 1] > 0 !== ds[i4] > 0)
          ms[i4] = 0;
        else {
          ms[i4] = 3 * (dxs[i4 - 1] + dxs[i4]) / ((2 * dxs[i4] + dxs[i4 - 1]) / ds[i4 - 1] + (dxs[i4] + 2 * dxs[i4 - 1]) / ds[i4]);
          if (!isFinite(ms[i4]))
            ms[i4] = 0;
        }
      }
      ms[n3 - 1] = ds[n3 - 2];
      for (let i4 = 0; i4 < n3 - 1; i4++) {
        bezierCurveTo(
          path,
          xs[i4] + dxs[i4] / 3,
          ys[i4] + ms[i4] * dxs[i4] / 3,
          xs[i4 + 1] - dxs[i4] / 3,
          ys[i4 + 1] - ms[i4 + 1] * dxs[i4] / 3,
          xs[i4 + 1],
          ys[i4 + 1]
        );
      }
    }
    return path;
  }
  var cursorPlots = /* @__PURE__ */ new Set();
  function invalidateRects() {
    for (let u4 of cursorPlots)
      u4.syncRect(true);
  }
  if (domEnv) {
    on(resize, win, invalidateRects);
    on(scroll, win, invalidateRects, true);
    on(dppxchange, win, () => {
      uPlot.pxRatio = pxRatio;
    });
  }
  var linearPath = linear();
  var pointsPath = points();
  function setDefaults(d4, xo, yo, initY) {
    let d22 = initY ? [d4[0], d4[1]].concat(d4.slice(2)) : [d4[0]].concat(d4.slice(1));
    return d22.map((o5, i4) => setDefault(o5, i4, xo, yo));
  }
  function setDefaults2(d4, xyo) {
    return d4.map((o5, i4) => i4 == 0 ? {} : assign({}, xyo, o5));
  }
  function setDefault(o5, i4, xo, yo) {
    return assign({}, i4 == 0 ? xo : yo, o5);
  }
  function snapNumX(self, dataMin, dataMax) {
    return dataMin == null ? nullNullTuple : [dataMin, dataMax];
  }
  var snapTimeX = snapNumX;
  function snapNumY(self, dataMin, dataMax) {
    return dataMin == null ? nullNullTuple : rangeNum(dataMin, dataMax, rangePad, true);
  }
  function snapLogY(self, dataMin, dataMax, scale) {
    return dataMin == null ? nullNullTuple : rangeLog(dataMin, dataMax, self.scales[scale].log, false);
  }
  var snapLogX = snapLogY;
  function snapAsinhY(self, dataMin, dataMax, scale) {
    return dataMin == null ? nullNullTuple : rangeAsinh(dataMin, dataMax, self.scales[scale].log, false);
  }
  var snapAsinhX = snapAsinhY;
  function findIncr(minVal, maxVal, incrs, dim, minSpace) {
    let intDigits = max(numIntDigits(minVal), numIntDigits(maxVal));
    let delta = maxVal - minVal;
    let incrIdx = closestIdx(minSpace / dim * delta, incrs);
    do {
      let foundIncr = incrs[incrIdx];
      let foundSpace = dim * foundIncr / delta;
      if (foundSpace >= minSpace && intDigits + (foundIncr < 5 ? fixedDec.get(foundIncr) : 0) <= 17)
        return [foundIncr, foundSpace];
    } while (++incrIdx < incrs.length);
    return [0, 0];
  }
  function pxRatioFont(font2) {
    let fontSize, fontSizeCss;
    font2 = font2.replace(/(\d+)px/, (m5, p1) => (fontSize = round((fontSizeCss = +p1) * pxRatio)) + "px");
    return [font2, fontSize, fontSizeCss];
  }
  function syncFontSize(axis) {
    if (axis.show) {
      [axis.font, axis.labelFont].forEach((f5) => {
        let size = roundDec(f5[2] * pxRatio, 1);
        f5[0] = f5[0].replace(/[0-9.]+px/, size + "px");
        f5[1] = size;
      });
    }
  }
  function uPlot(opts, data, then) {
    const self = {
      mode: ifNull(opts.mode, 1)
    };
    const mode = self.mode;
    function getHPos(val, scale, dim, off2) {
      let pct = scale.valToPct(val);
      return off2 + dim * (scale.dir == -1 ? 1 - pct : pct);
    }
    function getVPos(val, scale, dim, off2) {
      let pct = scale.valToPct(val);
      return off2 + dim * (scale.dir == -1 ? pct : 1 - pct);
    }
    function getPos(val, scale, dim, off2) {
      return scale.ori == 0 ? getHPos(val, scale, dim, off2) : getVPos(val, scale, dim, off2);
    }
    self.valToPosH = getHPos;
    self.valToPosV = getVPos;
    let ready = false;
    self.status = 0;
    const root = self.root = placeDiv(UPLOT);
    if (opts.id != null)
      root.id = opts.id;
    addClass(root, opts.class);
    if (opts.title) {
      let title = placeDiv(TITLE, root);
      title.textContent = opts.title;
    }
    const can = placeTag("canvas");
    const ctx = self.ctx = can.getContext("2d");
    const wrap = placeDiv(WRAP, root);
    on("click", wrap, (e4) => {
      if (e4.target === over) {
        let didDrag = mouseLeft1 != mouseLeft0 || mouseTop1 != mouseTop0;
        didDrag && drag.click(self, e4);
      }
    }, true);
    const under = self.under = placeDiv(UNDER, wrap);
    wrap.appendChild(can);
    const over = self.over = placeDiv(OVER, wrap);
    opts = copy2(opts);
    const pxAlign = +ifNull(opts.pxAlign, 1);
    const pxRound = pxRoundGen(pxAlign);
    (opts.plugins || []).forEach((p4) => {
      if (p4.opts)
        opts = p4.opts(self, opts) || opts;
    });
    const ms = opts.ms || 1e-3;
    const series = self.series = mode == 1 ? setDefaults(opts.series || [], xSeriesOpts, ySeriesOpts, false) : setDefaults2(opts.series || [null], xySeriesOpts);
    const axes = self.axes = setDefaults(opts.axes || [], xAxisOpts, yAxisOpts, true);
    const scales = self.scales = {};
    const bands = self.bands = opts.bands || [];
    bands.forEach((b4) => {
      b4.fill = fnOrSelf(b4.fill || null);
      b4.dir = ifNull(b4.dir, -1);
    });
    const xScaleKey = mode == 2 ? series[1].facets[0].scale : series[0].scale;
    const drawOrderMap = {
      axes: drawAxesGrid,
      series: drawSeries
    };
    const drawOrder = (opts.drawOrder || ["axes", "series"]).map((key2) => drawOrderMap[key2]);
    function initValToPct(sc) {
      const getVal = sc.distr == 3 ? (val) => log10(val > 0 ? val : sc.clamp(self, val, sc.min, sc.max, sc.key)) : sc.distr == 4 ? (val) => asinh(val, sc.asinh) : sc.distr == 100 ? (val) => sc.fwd(val) : (val) => val;
      return (val) => {
        let _val = getVal(val);
        let { _min, _max } = sc;
        let delta = _max - _min;
        return (_val - _min) / delta;
      };
    }
    function initScale(scaleKey) {
      let sc = scales[scaleKey];
      if (sc == null) {
        let scaleOpts = (opts.scales || EMPTY_OBJ)[scaleKey] || EMPTY_OBJ;
        if (scaleOpts.from != null) {
          initScale(scaleOpts.from);
          let sc2 = assign({}, scales[scaleOpts.from], scaleOpts, { key: scaleKey });
          sc2.valToPct = initValToPct(sc2);
          scales[scaleKey] = sc2;
        } else {
          sc = scales[scaleKey] = assign({}, scaleKey == xScaleKey ? xScaleOpts : yScaleOpts, scaleOpts);
          sc.key = scaleKey;
          let isTime = sc.time;
          let rn = sc.range;
          let rangeIsArr = isArr(rn);
          if (scaleKey != xScaleKey || mode == 2 && !isTime) {
            if (rangeIsArr && (rn[0] == null || rn[1] == null)) {
              rn = {
                min: rn[0] == null ? autoRangePart : {
                  mode: 1,
                  hard: rn[0],
                  soft: rn[0]
                },
                max: rn[1] == null ? autoRangePart : {
                  mode: 1,
                  hard: rn[1],
                  soft: rn[1]
                }
              };
              rangeIsArr = false;
            }
            if (!rangeIsArr && isObj(rn)) {
              let cfg = rn;
              rn = (self2, dataMin, dataMax) => dataMin == null ? nullNullTuple : rangeNum(dataMin, dataMax, cfg);
            }
          }
          sc.range = fnOrSelf(rn || (isTime ? snapTimeX : scaleKey == xScaleKey ? sc.distr == 3 ? snapLogX : sc.distr == 4 ? snapAsinhX : snapNumX : sc.distr == 3 ? snapLogY : sc.distr == 4 ? snapAsinhY : snapNumY));
          sc.auto = fnOrSelf(rangeIsArr ? false : sc.auto);
          sc.clamp = fnOrSelf(sc.clamp || clampScale);
          sc._min = sc._max = null;
          sc.valToPct = initValToPct(sc);
        }
      }
    }
    initScale("x");
    initScale("y");
    if (mode == 1) {
      series.forEach((s4) => {
        initScale(s4.scale);
      });
    }
    axes.forEach((a5) => {
      initScale(a5.scale);
    });
    for (let k4 in opts.scales)
      initScale(k4);
    const scaleX = scales[xScaleKey];
    const xScaleDistr = scaleX.distr;
    let valToPosX, valToPosY;
    if (scaleX.ori == 0) {
      addClass(root, ORI_HZ);
      valToPosX = getHPos;
      valToPosY = getVPos;
    } else {
      addClass(root, ORI_VT);
      valToPosX = getVPos;
      valToPosY = getHPos;
    }
    const pendScales = {};
    for (let k4 in scales) {
      let sc = scales[k4];
      if (sc.min != null || sc.max != null) {
        pendScales[k4] = { min: sc.min, max: sc.max };
        sc.min = sc.max = null;
      }
    }
    const _tzDate = opts.tzDate || ((ts) => new Date(round(ts / ms)));
    const _fmtDate = opts.fmtDate || fmtDate;
    const _timeAxisSplits = ms == 1 ? timeAxisSplitsMs(_tzDate) : timeAxisSplitsS(_tzDate);
    const _timeAxisVals = timeAxisVals(_tzDate, timeAxisStamps(ms == 1 ? _timeAxisStampsMs : _timeAxisStampsS, _fmtDate));
    const _timeSeriesVal = timeSeriesVal(_tzDate, timeSeriesStamp(_timeSeriesStamp, _fmtDate));
    const activeIdxs = [];
    const legend = self.legend = assign({}, legendOpts, opts.legend);
    const cursor = self.cursor = assign({}, cursorOpts, { drag: { y: mode == 2 } }, opts.cursor);
    const showLegend = legend.show;
    const showCursor = cursor.show;
    const markers = legend.markers;
    {
      legend.idxs = activeIdxs;
      markers.width = fnOrSelf(markers.width);
      markers.dash = fnOrSelf(markers.dash);
      markers.stroke = fnOrSelf(markers.stroke);
      markers.fill = fnOrSelf(markers.fill);
    }
    let legendTable;
    let legendHead;
    let legendBody;
    let legendRows = [];
    let legendCells = [];
    let legendCols;
    let multiValLegend = false;
    let NULL_LEGEND_VALUES = {};
    if (legend.live) {
      const getMultiVals = series[1] ? series[1].values : null;
      multiValLegend = getMultiVals != null;
      legendCols = multiValLegend ? getMultiVals(self, 1, 0) : { _: 0 };
      for (let k4 in legendCols)
        NULL_LEGEND_VALUES[k4] = LEGEND_DISP;
    }
    if (showLegend) {
      legendTable = placeTag("table", LEGEND, root);
      legendBody = placeTag("tbody", null, legendTable);
      legend.mount(self, legendTable);
      if (multiValLegend) {
        legendHead = placeTag("thead", null, legendTable, legendBody);
        let head = placeTag("tr", null, legendHead);
        placeTag("th", null, head);
        for (var key in legendCols)
          placeTag("th", LEGEND_LABEL, head).textContent = key;
      } else {
        addClass(legendTable, LEGEND_INLINE);
        legend.live && addClass(legendTable, LEGEND_LIVE);
      }
    }
    const son = { show: true };
    const soff = { show: false };
    function initLegendRow(s4, i4) {
      if (i4 == 0 && (multiValLegend || !legend.live || mode == 2))
        return nullNullTuple;
      let cells = [];
      let row = placeTag("tr", LEGEND_SERIES, legendBody, legendBody.childNodes[i4]);
      addClass(row, s4.class);
      if (!s4.show)
        addClass(row, OFF);
      let label = placeTag("th", null, row);
      if (markers.show) {
        let indic = placeDiv(LEGEND_MARKER, label);
        if (i4 > 0) {
          let width = markers.width(self, i4);
          if (width)
            indic.style.border = width + "px " + markers.dash(self, i4) + " " + markers.stroke(self, i4);
          indic.style.background = markers.fill(self, i4);
        }
      }
      let text2 = placeDiv(LEGEND_LABEL, label);
      if (s4.label instanceof HTMLElement)
        text2.appendChild(s4.label);
      else
        text2.textContent = s4.label;
      if (i4 > 0) {
        if (!markers.show)
          text2.style.color = s4.width > 0 ? markers.stroke(self, i4) : markers.fill(self, i4);
        onMouse("click", label, (e4) => {
          if (cursor._lock)
            return;
          setCursorEvent(e4);
          let seriesIdx = series.indexOf(s4);
          if ((e4.ctrlKey || e4.metaKey) != legend.isolate) {
            let isolate = series.some((s5, i5) => i5 > 0 && i5 != seriesIdx && s5.show);
            series.forEach((s5, i5) => {
              i5 > 0 && setSeries(i5, isolate ? i5 == seriesIdx ? son : soff : son, true, syncOpts.setSeries);
            });
          } else
            setSeries(seriesIdx, { show: !s4.show }, true, syncOpts.setSeries);
        }, false);
        if (cursorFocus) {
          onMouse(mouseenter, label, (e4) => {
            if (cursor._lock)
              return;
            setCursorEvent(e4);
            setSeries(series.indexOf(s4), FOCUS_TRUE, true, syncOpts.setSeries);
          }, false);
        }
      }
      for (var key2 in legendCols) {
        let v4 = placeTag("td", LEGEND_VALUE, row);
        v4.textContent = "--";
        cells.push(v4);
      }
      return [row, cells];
    }
    const mouseListeners = /* @__PURE__ */ new Map();
    function onMouse(ev, targ, fn, onlyTarg = true) {
      const targListeners = mouseListeners.get(targ) || {};
      const listener = cursor.bind[ev](self, targ, fn, onlyTarg);
      if (listener) {
        on(ev, targ, targListeners[ev] = listener);
        mouseListeners.set(targ, targListeners);
      }
    }
    function offMouse(ev, targ, fn) {
      const targListeners = mouseListeners.get(targ) || {};
      for (let k4 in targListeners) {
        if (ev == null || k4 == ev) {
          off(k4, targ, targListeners[k4]);
          delete targListeners[k4];
        }
      }
      if (ev == null)
        mouseListeners.delete(targ);
    }
    let fullWidCss = 0;
    let fullHgtCss = 0;
    let plotWidCss = 0;
    let plotHgtCss = 0;
    let plotLftCss = 0;
    let plotTopCss = 0;
    let _plotLftCss = plotLftCss;
    let _plotTopCss = plotTopCss;
    let _plotWidCss = plotWidCss;
    let _plotHgtCss = plotHgtCss;
    let plotLft = 0;
    let plotTop = 0;
    let plotWid = 0;
    let plotHgt = 0;
    self.bbox = {};
    let shouldSetScales = false;
    let shouldSetSize = false;
    let shouldConvergeSize = false;
    let shouldSetCursor = false;
    let shouldSetSelect = false;
    let shouldSetLegend = false;
    function _setSize(width, height, force) {
      if (force || (width != self.width || height != self.height))
        calcSize(width, height);
      resetYSeries(false);
      shouldConvergeSize = true;
      shouldSetSize = true;
      commit();
    }
    function calcSize(width, height) {
      self.width = fullWidCss = plotWidCss = width;
      self.height = fullHgtCss = plotHgtCss = height;
      plotLftCss = plotTopCss = 0;
      calcPlotRect();
      calcAxesRects();
      let bb = self.bbox;
      plotLft = bb.left = incrRound(plotLftCss * pxRatio, 0.5);
      plotTop = bb.top = incrRound(plotTopCss * pxRatio, 0.5);
      plotWid = bb.width = incrRound(plotWidCss * pxRatio, 0.5);
      plotHgt = bb.height = incrRound(plotHgtCss * pxRatio, 0.5);
    }
    const CYCLE_LIMIT = 3;
    function convergeSize() {
      let converged = false;
      let cycleNum = 0;
      while (!converged) {
        cycleNum++;
        let axesConverged = axesCalc(cycleNum);
        let paddingConverged = paddingCalc(cycleNum);
        converged = cycleNum == CYCLE_LIMIT || axesConverged && paddingConverged;
        if (!converged) {
          calcSize(self.width, self.height);
          shouldSetSize = true;
        }
      }
    }
    function setSize({ width, height }) {
      _setSize(width, height);
    }
    self.setSize = setSize;
    function calcPlotRect() {
      let hasTopAxis = false;
      let hasBtmAxis = false;
      let hasRgtAxis = false;
      let hasLftAxis = false;
      axes.forEach((axis, i4) => {
        if (axis.show && axis._show) {
          let { side, _size } = axis;
          let isVt = side % 2;
          let labelSize = axis.label != null ? axis.labelSize : 0;
          let fullSize = _size + labelSize;
          if (fullSize > 0) {
            if (isVt) {
              plotWidCss -= fullSize;
              if (side == 3) {
                plotLftCss += fullSize;
                hasLftAxis = true;
              } else
                hasRgtAxis = true;
            } else {
              plotHgtCss -= fullSize;
              if (side == 0) {
                plotTopCss += fullSize;
                hasTopAxis = true;
              } else
                hasBtmAxis = true;
            }
          }
        }
      });
      sidesWithAxes[0] = hasTopAxis;
      sidesWithAxes[1] = hasRgtAxis;
      sidesWithAxes[2] = hasBtmAxis;
      sidesWithAxes[3] = hasLftAxis;
      plotWidCss -= _padding[1] + _padding[3];
      plotLftCss += _padding[3];
      plotHgtCss -= _padding[2] + _padding[0];
      plotTopCss += _padding[0];
    }
    function calcAxesRects() {
      let off1 = plotLftCss + plotWidCss;
      let off2 = plotTopCss + plotHgtCss;
      let off3 = plotLftCss;
      let off0 = plotTopCss;
      function incrOffset(side, size) {
        switch (side) {
          case 1:
            off1 += size;
            return off1 - size;
          case 2:
            off2 += size;
            return off2 - size;
          case 3:
            off3 -= size;
            return off3 + size;
          case 0:
            off0 -= size;
            return off0 + size;
        }
      }
      axes.forEach((axis, i4) => {
        if (axis.show && axis._show) {
          let side = axis.side;
          axis._pos = incrOffset(side, axis._size);
          if (axis.label != null)
            axis._lpos = incrOffset(side, axis.labelSize);
        }
      });
    }
    if (cursor.dataIdx == null) {
      let hov = cursor.hover;
      let skip = hov.skip = new Set(hov.skip ?? []);
      skip.add(void 0);
      let prox = hov.prox = fnOrSelf(hov.prox);
      let bias = hov.bias ??= 0;
      cursor.dataIdx = (self2, seriesIdx, cursorIdx, valAtPosX) => {
        if (seriesIdx == 0)
          return cursorIdx;
        let idx2 = cursorIdx;
        let _prox = prox(self2, seriesIdx, cursorIdx, valAtPosX) ?? inf;
        let withProx = _prox >= 0 && _prox < inf;
        let xDim = scaleX.ori == 0 ? plotWidCss : plotHgtCss;
        let cursorLft = cursor.left;
        let xValues = data[0];
        let yValues = data[seriesIdx];
        if (skip.has(yValues[cursorIdx])) {
          idx2 = null;
          let nonNullLft = null, nonNullRgt = null, j4;
          if (bias == 0 || bias == -1) {
            j4 = cursorIdx;
            while (nonNullLft == null && j4-- > 0) {
              if (!skip.has(yValues[j4]))
                nonNullLft = j4;
            }
          }
          if (bias == 0 || bias == 1) {
            j4 = cursorIdx;
            while (nonNullRgt == null && j4++ < yValues.length) {
              if (!skip.has(yValues[j4]))
                nonNullRgt = j4;
            }
          }
          if (nonNullLft != null || nonNullRgt != null) {
            if (withProx) {
              let lftPos = nonNullLft == null ? -Infinity : valToPosX(xValues[nonNullLft], scaleX, xDim, 0);
              let rgtPos = nonNullRgt == null ? Infinity : valToPosX(xValues[nonNullRgt], scaleX, xDim, 0);
              let lftDelta = cursorLft - lftPos;
              let rgtDelta = rgtPos - cursorLft;
              if (lftDelta <= rgtDelta) {
                if (lftDelta <= _prox)
                  idx2 = nonNullLft;
              } else {
                if (rgtDelta <= _prox)
                  idx2 = nonNullRgt;
              }
            } else {
              idx2 = nonNullRgt == null ? nonNullLft : nonNullLft == null ? nonNullRgt : cursorIdx - nonNullLft <= nonNullRgt - cursorIdx ? nonNullLft : nonNullRgt;
            }
          }
        } else if (withProx) {
          let dist = abs(cursorLft - valToPosX(xValues[cursorIdx], scaleX, xDim, 0));
          if (dist > _prox)
            idx2 = null;
        }
        return idx2;
      };
    }
    const setCursorEvent = (e4) => {
      cursor.event = e4;
    };
    cursor.idxs = activeIdxs;
    cursor._lock = false;
    let points2 = cursor.points;
    points2.show = fnOrSelf(points2.show);
    points2.size = fnOrSelf(points2.size);
    points2.stroke = fnOrSelf(points2.stroke);
    points2.width = fnOrSelf(points2.width);
    points2.fill = fnOrSelf(points2.fill);
    const focus = self.focus = assign({}, opts.focus || { alpha: 0.3 }, cursor.focus);
    const cursorFocus = focus.prox >= 0;
    const cursorOnePt = cursorFocus && points2.one;
    let cursorPts = [];
    let cursorPtsLft = [];
    let cursorPtsTop = [];
    function initCursorPt(s4, si) {
      let pt = points2.show(self, si);
      if (pt instanceof HTMLElement) {
        addClass(pt, CURSOR_PT);
        addClass(pt, s4.class);
        elTrans(pt, -10, -10, plotWidCss, plotHgtCss);
        over.insertBefore(pt, cursorPts[si]);
        return pt;
      }
    }
    function initSeries(s4, i4) {
      if (mode == 1 || i4 > 0) {
        let isTime = mode == 1 && scales[s4.scale].time;
        let sv = s4.value;
        s4.value = isTime ? isStr(sv) ? timeSeriesVal(_tzDate, timeSeriesStamp(sv, _fmtDate)) : sv || _timeSeriesVal : sv || numSeriesVal;
        s4.label = s4.label || (isTime ? timeSeriesLabel : numSeriesLabel);
      }
      if (cursorOnePt || i4 > 0) {
        s4.width = s4.width == null ? 1 : s4.width;
        s4.paths = s4.paths || linearPath || retNull;
        s4.fillTo = fnOrSelf(s4.fillTo || seriesFillTo);
        s4.pxAlign = +ifNull(s4.pxAlign, pxAlign);
        s4.pxRound = pxRoundGen(s4.pxAlign);
        s4.stroke = fnOrSelf(s4.stroke || null);
        s4.fill = fnOrSelf(s4.fill || null);
        s4._stroke = s4._fill = s4._paths = s4._focus = null;
        let _ptDia = ptDia(max(1, s4.width), 1);
        let points3 = s4.points = assign({}, {
          size: _ptDia,
          width: max(1, _ptDia * 0.2),
          stroke: s4.stroke,
          space: _ptDia * 2,
          paths: pointsPath,
          _stroke: null,
          _fill: null
        }, s4.points);
        points3.show = fnOrSelf(points3.show);
        points3.filter = fnOrSelf(points3.filter);
        points3.fill = fnOrSelf(points3.fill);
        points3.stroke = fnOrSelf(points3.stroke);
        points3.paths = fnOrSelf(points3.paths);
        points3.pxAlign = s4.pxAlign;
      }
      if (showLegend) {
        let rowCells = initLegendRow(s4, i4);
        legendRows.splice(i4, 0, rowCells[0]);
        legendCells.splice(i4, 0, rowCells[1]);
        legend.values.push(null);
      }
      if (showCursor) {
        activeIdxs.splice(i4, 0, null);
        let pt = null;
        if (cursorOnePt) {
          if (i4 == 0)
            pt = initCursorPt(s4, i4);
        } else if (i4 > 0)
          pt = initCursorPt(s4, i4);
        cursorPts.splice(i4, 0, pt);
        cursorPtsLft.splice(i4, 0, 0);
        cursorPtsTop.splice(i4, 0, 0);
      }
      fire("addSeries", i4);
    }
    function addSeries(opts2, si) {
      si = si == null ? series.length : si;
      opts2 = mode == 1 ? setDefault(opts2, si, xSeriesOpts, ySeriesOpts) : setDefault(opts2, si, {}, xySeriesOpts);
      series.splice(si, 0, opts2);
      initSeries(series[si], si);
    }
    self.addSeries = addSeries;
    function delSeries(i4) {
      series.splice(i4, 1);
      if (showLegend) {
        legend.values.splice(i4, 1);
        legendCells.splice(i4, 1);
        let tr = legendRows.splice(i4, 1)[0];
        offMouse(null, tr.firstChild);
        tr.remove();
      }
      if (showCursor) {
        activeIdxs.splice(i4, 1);
        cursorPts.splice(i4, 1)[0].remove();
        cursorPtsLft.splice(i4, 1);
        cursorPtsTop.splice(i4, 1);
      }
      fire("delSeries", i4);
    }
    self.delSeries = delSeries;
    const sidesWithAxes = [false, false, false, false];
    function initAxis(axis, i4) {
      axis._show = axis.show;
      if (axis.show) {
        let isVt = axis.side % 2;
        let sc = scales[axis.scale];
        if (sc == null) {
          axis.scale = isVt ? series[1].scale : xScaleKey;
          sc = scales[axis.scale];
        }
        let isTime = sc.time;
        axis.size = fnOrSelf(axis.size);
        axis.space = fnOrSelf(axis.space);
        axis.rotate = fnOrSelf(axis.rotate);
        if (isArr(axis.incrs)) {
          axis.incrs.forEach((incr) => {
            !fixedDec.has(incr) && fixedDec.set(incr, guessDec(incr));
          });
        }
        axis.incrs = fnOrSelf(axis.incrs || (sc.distr == 2 ? wholeIncrs : isTime ? ms == 1 ? timeIncrsMs : timeIncrsS : numIncrs));
        axis.splits = fnOrSelf(axis.splits || (isTime && sc.distr == 1 ? _timeAxisSplits : sc.distr == 3 ? logAxisSplits : sc.distr == 4 ? asinhAxisSplits : numAxisSplits));
        axis.stroke = fnOrSelf(axis.stroke);
        axis.grid.stroke = fnOrSelf(axis.grid.stroke);
        axis.ticks.stroke = fnOrSelf(axis.ticks.stroke);
        axis.border.stroke = fnOrSelf(axis.border.stroke);
        let av = axis.values;
        axis.values = // static array of tick values
        isArr(av) && !isArr(av[0]) ? fnOrSelf(av) : (
          // temporal
          isTime ? (
            // config array of fmtDate string tpls
            isArr(av) ? timeAxisVals(_tzDate, timeAxisStamps(av, _fmtDate)) : (
              // fmtDate string tpl
              isStr(av) ? timeAxisVal(_tzDate, av) : av || _timeAxisVals
            )
          ) : av || numAxisVals
        );
        axis.filter = fnOrSelf(axis.filter || (sc.distr >= 3 && sc.log == 10 ? log10AxisValsFilt : sc.distr == 3 && sc.log == 2 ? log2AxisValsFilt : retArg1));
        axis.font = pxRatioFont(axis.font);
        axis.labelFont = pxRatioFont(axis.labelFont);
        axis._size = axis.size(self, null, i4, 0);
        axis._space = axis._rotate = axis._incrs = axis._found = // foundIncrSpace
        axis._splits = axis._values = null;
        if (axis._size > 0) {
          sidesWithAxes[i4] = true;
          axis._el = placeDiv(AXIS, wrap);
        }
      }
    }
    function autoPadSide(self2, side, sidesWithAxes2, cycleNum) {
      let [hasTopAxis, hasRgtAxis, hasBtmAxis, hasLftAxis] = sidesWithAxes2;
      let ori = side % 2;
      let size = 0;
      if (ori == 0 && (hasLftAxis || hasRgtAxis))
        size = side == 0 && !hasTopAxis || side == 2 && !hasBtmAxis ? round(xAxisOpts.size / 3) : 0;
      if (ori == 1 && (hasTopAxis || hasBtmAxis))
        size = side == 1 && !hasRgtAxis || side == 3 && !hasLftAxis ? round(yAxisOpts.size / 2) : 0;
      return size;
    }
    const padding = self.padding = (opts.padding || [autoPadSide, autoPadSide, autoPadSide, autoPadSide]).map((p4) => fnOrSelf(ifNull(p4, autoPadSide)));
    const _padding = self._padding = padding.map((p4, i4) => p4(self, i4, sidesWithAxes, 0));
    let dataLen;
    let i0 = null;
    let i1 = null;
    const idxs = mode == 1 ? series[0].idxs : null;
    let data0 = null;
    let viaAutoScaleX = false;
    function setData(_data, _resetScales) {
      data = _data == null ? [] : _data;
      self.data = self._data = data;
      if (mode == 2) {
        dataLen = 0;
        for (let i4 = 1; i4 < series.length; i4++)
          dataLen += data[i4][0].length;
      } else {
        if (data.length == 0)
          self.data = self._data = data = [[]];
        data0 = data[0];
        dataLen = data0.length;
        let scaleData = data;
        if (xScaleDistr == 2) {
          scaleData = data.slice();
          let _data0 = scaleData[0] = Array(dataLen);
          for (let i4 = 0; i4 < dataLen; i4++)
            _data0[i4] = i4;
        }
        self._data = data = scaleData;
      }
      resetYSeries(true);
      fire("setData");
      if (xScaleDistr == 2) {
        shouldConvergeSize = true;
      }
      if (_resetScales !== false) {
        let xsc = scaleX;
        if (xsc.auto(self, viaAutoScaleX))
          autoScaleX();
        else
          _setScale(xScaleKey, xsc.min, xsc.max);
        shouldSetCursor = shouldSetCursor || cursor.left >= 0;
        shouldSetLegend = true;
        commit();
      }
    }
    self.setData = setData;
    function autoScaleX() {
      viaAutoScaleX = true;
      let _min, _max;
      if (mode == 1) {
        if (dataLen > 0) {
          i0 = idxs[0] = 0;
          i1 = idxs[1] = dataLen - 1;
          _min = data[0][i0];
          _max = data[0][i1];
          if (xScaleDistr == 2) {
            _min = i0;
            _max = i1;
          } else if (_min == _max) {
            if (xScaleDistr == 3)
              [_min, _max] = rangeLog(_min, _min, scaleX.log, false);
            else if (xScaleDistr == 4)
              [_min, _max] = rangeAsinh(_min, _min, scaleX.log, false);
            else if (scaleX.time)
              _max = _min + round(86400 / ms);
            else
              [_min, _max] = rangeNum(_min, _max, rangePad, true);
          }
        } else {
          i0 = idxs[0] = _min = null;
          i1 = idxs[1] = _max = null;
        }
      }
      _setScale(xScaleKey, _min, _max);
    }
    let ctxStroke, ctxFill, ctxWidth, ctxDash, ctxJoin, ctxCap, ctxFont, ctxAlign, ctxBaseline;
    let ctxAlpha;
    function setCtxStyle(stroke, width, dash, cap, fill, join2) {
      stroke ??= transparent;
      dash ??= EMPTY_ARR;
      cap ??= "butt";
      fill ??= transparent;
      join2 ??= "round";
      if (stroke != ctxStroke)
        ctx.strokeStyle = ctxStroke = stroke;
      if (fill != ctxFill)
        ctx.fillStyle = ctxFill = fill;
      if (width != ctxWidth)
        ctx.lineWidth = ctxWidth = width;
      if (join2 != ctxJoin)
        ctx.lineJoin = ctxJoin = join2;
      if (cap != ctxCap)
        ctx.lineCap = ctxCap = cap;
      if (dash != ctxDash)
        ctx.setLineDash(ctxDash = dash);
    }
    function setFontStyle(font2, fill, align, baseline) {
      if (fill != ctxFill)
        ctx.fillStyle = ctxFill = fill;
      if (font2 != ctxFont)
        ctx.font = ctxFont = font2;
      if (align != ctxAlign)
        ctx.textAlign = ctxAlign = align;
      if (baseline != ctxBaseline)
        ctx.textBaseline = ctxBaseline = baseline;
    }
    function accScale(wsc, psc, facet2, data2, sorted = 0) {
      if (data2.length > 0 && wsc.auto(self, viaAutoScaleX) && (psc == null || psc.min == null)) {
        let _i0 = ifNull(i0, 0);
        let _i1 = ifNull(i1, data2.length - 1);
        let minMax = facet2.min == null ? getMinMax(data2, _i0, _i1, sorted, wsc.distr == 3) : [facet2.min, facet2.max];
        wsc.min = min(wsc.min, facet2.min = minMax[0]);
        wsc.max = max(wsc.max, facet2.max = minMax[1]);
      }
    }
    const AUTOSCALE = { min: null, max: null };
    function setScales() {
      for (let k4 in scales) {
        let sc = scales[k4];
        if (pendScales[k4] == null && // scales that have never been set (on init)
        (sc.min == null || // or auto scales when the x scale was explicitly set
        pendScales[xScaleKey] != null && sc.auto(self, viaAutoScaleX))) {
          pendScales[k4] = AUTOSCALE;
        }
      }
      for (let k4 in scales) {
        let sc = scales[k4];
        if (pendScales[k4] == null && sc.from != null && pendScales[sc.from] != null)
          pendScales[k4] = AUTOSCALE;
      }
      if (pendScales[xScaleKey] != null)
        resetYSeries(true);
      let wipScales = {};
      for (let k4 in pendScales) {
        let psc = pendScales[k4];
        if (psc != null) {
          let wsc = wipScales[k4] = copy2(scales[k4], fastIsObj);
          if (psc.min != null)
            assign(wsc, psc);
          else if (k4 != xScaleKey || mode == 2) {
            if (dataLen == 0 && wsc.from == null) {
              let minMax = wsc.range(self, null, null, k4);
              wsc.min = minMax[0];
              wsc.max = minMax[1];
            } else {
              wsc.min = inf;
              wsc.max = -inf;
            }
          }
        }
      }
      if (dataLen > 0) {
        series.forEach((s4, i4) => {
          if (mode == 1) {
            let k4 = s4.scale;
            let psc = pendScales[k4];
            if (psc == null)
              return;
            let wsc = wipScales[k4];
            if (i4 == 0) {
              let minMax = wsc.range(self, wsc.min, wsc.max, k4);
              wsc.min = minMax[0];
              wsc.max = minMax[1];
              i0 = closestIdx(wsc.min, data[0]);
              i1 = closestIdx(wsc.max, data[0]);
              if (i1 - i0 > 1) {
                if (data[0][i0] < wsc.min)
                  i0++;
                if (data[0][i1] > wsc.max)
                  i1--;
              }
              s4.min = data0[i0];
              s4.max = data0[i1];
            } else if (s4.show && s4.auto)
              accScale(wsc, psc, s4, data[i4], s4.sorted);
            s4.idxs[0] = i0;
            s4.idxs[1] = i1;
          } else {
            if (i4 > 0) {
              if (s4.show && s4.auto) {
                let [xFacet, yFacet] = s4.facets;
                let xScaleKey2 = xFacet.scale;
                let yScaleKey = yFacet.scale;
                let [xData, yData] = data[i4];
                let wscx = wipScales[xScaleKey2];
                let wscy = wipScales[yScaleKey];
                wscx != null && accScale(wscx, pendScales[xScaleKey2], xFacet, xData, xFacet.sorted);
                wscy != null && accScale(wscy, pendScales[yScaleKey], yFacet, yData, yFacet.sorted);
                s4.min = yFacet.min;
                s4.max = yFacet.max;
              }
            }
          }
        });
        for (let k4 in wipScales) {
          let wsc = wipScales[k4];
          let psc = pendScales[k4];
          if (wsc.from == null && (psc == null || psc.min == null)) {
            let minMax = wsc.range(
              self,
              wsc.min == inf ? null : wsc.min,
              wsc.max == -inf ? null : wsc.max,
              k4
            );
            wsc.min = minMax[0];
            wsc.max = minMax[1];
          }
        }
      }
      for (let k4 in wipScales) {
        let wsc = wipScales[k4];
        if (wsc.from != null) {
          let base = wipScales[wsc.from];
          if (base.min == null)
            wsc.min = wsc.max = null;
          else {
            let minMax = wsc.range(self, base.min, base.max, k4);
            wsc.min = minMax[0];
            wsc.max = minMax[1];
          }
        }
      }
      let changed = {};
      let anyChanged = false;
      for (let k4 in wipScales) {
        let wsc = wipScales[k4];
        let sc = scales[k4];
        if (sc.min != wsc.min || sc.max != wsc.max) {
          sc.min = wsc.min;
          sc.max = wsc.max;
          let distr = sc.distr;
          sc._min = distr == 3 ? log10(sc.min) : distr == 4 ? asinh(sc.min, sc.asinh) : distr == 100 ? sc.fwd(sc.min) : sc.min;
          sc._max = distr == 3 ? log10(sc.max) : distr == 4 ? asinh(sc.max, sc.asinh) : distr == 100 ? sc.fwd(sc.max) : sc.max;
          changed[k4] = anyChanged = true;
        }
      }
      if (anyChanged) {
        series.forEach((s4, i4) => {
          if (mode == 2) {
            if (i4 > 0 && changed.y)
              s4._paths = null;
          } else {
            if (changed[s4.scale])
              s4._paths = null;
          }
        });
        for (let k4 in changed) {
          shouldConvergeSize = true;
          fire("setScale", k4);
        }
        if (showCursor && cursor.left >= 0)
          shouldSetCursor = shouldSetLegend = true;
      }
      for (let k4 in pendScales)
        pendScales[k4] = null;
    }
    function getOuterIdxs(ydata) {
      let _i0 = clamp(i0 - 1, 0, dataLen - 1);
      let _i1 = clamp(i1 + 1, 0, dataLen - 1);
      while (ydata[_i0] == null && _i0 > 0)
        _i0--;
      while (ydata[_i1] == null && _i1 < dataLen - 1)
        _i1++;
      return [_i0, _i1];
    }
    function drawSeries() {
      if (dataLen > 0) {
        let shouldAlpha = series.some((s4) => s4._focus) && ctxAlpha != focus.alpha;
        if (shouldAlpha)
          ctx.globalAlpha = ctxAlpha = focus.alpha;
        series.forEach((s4, i4) => {
          if (i4 > 0 && s4.show) {
            cacheStrokeFill(i4, false);
            cacheStrokeFill(i4, true);
            if (s4._paths == null) {
              let _ctxAlpha = ctxAlpha;
              if (ctxAlpha != s4.alpha)
                ctx.globalAlpha = ctxAlpha = s4.alpha;
              let _idxs = mode == 2 ? [0, data[i4][0].length - 1] : getOuterIdxs(data[i4]);
              s4._paths = s4.paths(self, i4, _idxs[0], _idxs[1]);
              if (ctxAlpha != _ctxAlpha)
                ctx.globalAlpha = ctxAlpha = _ctxAlpha;
            }
          }
        });
        series.forEach((s4, i4) => {
          if (i4 > 0 && s4.show) {
            let _ctxAlpha = ctxAlpha;
            if (ctxAlpha != s4.alpha)
              ctx.globalAlpha = ctxAlpha = s4.alpha;
            s4._paths != null && drawPath(i4, false);
            {
              let _gaps = s4._paths != null ? s4._paths.gaps : null;
              let show = s4.points.show(self, i4, i0, i1, _gaps);
              let idxs2 = s4.points.filter(self, i4, show, _gaps);
              if (show || idxs2) {
                s4.points._paths = s4.points.paths(self, i4, i0, i1, idxs2);
                drawPath(i4, true);
              }
            }
            if (ctxAlpha != _ctxAlpha)
              ctx.globalAlpha = ctxAlpha = _ctxAlpha;
            fire("drawSeries", i4);
          }
        });
        if (shouldAlpha)
          ctx.globalAlpha = ctxAlpha = 1;
      }
    }
    function cacheStrokeFill(si, _points) {
      let s4 = _points ? series[si].points : series[si];
      s4._stroke = s4.stroke(self, si);
      s4._fill = s4.fill(self, si);
    }
    function drawPath(si, _points) {
      let s4 = _points ? series[si].points : series[si];
      let {
        stroke,
        fill,
        clip: gapsClip,
        flags,
        _stroke: strokeStyle = s4._stroke,
        _fill: fillStyle = s4._fill,
        _width: width = s4.width
      } = s4._paths;
      width = roundDec(width * pxRatio, 3);
      let boundsClip = null;
      let offset = width % 2 / 2;
      if (_points && fillStyle == null)
        fillStyle = width > 0 ? "#fff" : strokeStyle;
      let _pxAlign = s4.pxAlign == 1 && offset > 0;
      _pxAlign && ctx.translate(offset, offset);
      if (!_points) {
        let lft = plotLft - width / 2, top = plotTop - width / 2, wid = plotWid + width, hgt = plotHgt + width;
        boundsClip = new Path2D();
        boundsClip.rect(lft, top, wid, hgt);
      }
      if (_points)
        strokeFill(strokeStyle, width, s4.dash, s4.cap, fillStyle, stroke, fill, flags, gapsClip);
      else
        fillStroke(si, strokeStyle, width, s4.dash, s4.cap, fillStyle, stroke, fill, flags, boundsClip, gapsClip);
      _pxAlign && ctx.translate(-offset, -offset);
    }
    function fillStroke(si, strokeStyle, lineWidth, lineDash, lineCap, fillStyle, strokePath, fillPath, flags, boundsClip, gapsClip) {
      let didStrokeFill = false;
      flags != 0 && bands.forEach((b4, bi) => {
        if (b4.series[0] == si) {
          let lowerEdge = series[b4.series[1]];
          let lowerData = data[b4.series[1]];
          let bandClip = (lowerEdge._paths || EMPTY_OBJ).band;
          if (isArr(bandClip))
            bandClip = b4.dir == 1 ? bandClip[0] : bandClip[1];
          let gapsClip2;
          let _fillStyle = null;
          if (lowerEdge.show && bandClip && hasData(lowerData, i0, i1)) {
            _fillStyle = b4.fill(self, bi) || fillStyle;
            gapsClip2 = lowerEdge._paths.clip;
          } else
            bandClip = null;
          strokeFill(strokeStyle, lineWidth, lineDash, lineCap, _fillStyle, strokePath, fillPath, flags, boundsClip, gapsClip, gapsClip2, bandClip);
          didStrokeFill = true;
        }
      });
      if (!didStrokeFill)
        strokeFill(strokeStyle, lineWidth, lineDash, lineCap, fillStyle, strokePath, fillPath, flags, boundsClip, gapsClip);
    }
    const CLIP_FILL_STROKE = BAND_CLIP_FILL | BAND_CLIP_STROKE;
    function strokeFill(strokeStyle, lineWidth, lineDash, lineCap, fillStyle, strokePath, fillPath, flags, boundsClip, gapsClip, gapsClip2, bandClip) {
      setCtxStyle(strokeStyle, lineWidth, lineDash, lineCap, fillStyle);
      if (boundsClip || gapsClip || bandClip) {
        ctx.save();
        boundsClip && ctx.clip(boundsClip);
        gapsClip && ctx.clip(gapsClip);
      }
      if (bandClip) {
        if ((flags & CLIP_FILL_STROKE) == CLIP_FILL_STROKE) {
          ctx.clip(bandClip);
          gapsClip2 && ctx.clip(gapsClip2);
          doFill(fillStyle, fillPath);
          doStroke(strokeStyle, strokePath, lineWidth);
        } else if (flags & BAND_CLIP_STROKE) {
          doFill(fillStyle, fillPath);
          ctx.clip(bandClip);
          doStroke(strokeStyle, strokePath, lineWidth);
        } else if (flags & BAND_CLIP_FILL) {
          ctx.save();
          ctx.clip(bandClip);
          gapsClip2 && ctx.clip(gapsClip2);
          doFill(fillStyle, fillPath);
          ctx.restore();
          doStroke(strokeStyle, strokePath, lineWidth);
        }
      } else {
        doFill(fillStyle, fillPath);
        doStroke(strokeStyle, strokePath, lineWidth);
      }
      if (boundsClip || gapsClip || bandClip)
        ctx.restore();
    }
    function doStroke(strokeStyle, strokePath, lineWidth) {
      if (lineWidth > 0) {
        if (strokePath instanceof Map) {
          strokePath.forEach((strokePath2, strokeStyle2) => {
            ctx.strokeStyle = ctxStroke = strokeStyle2;
            ctx.stroke(strokePath2);
          });
        } else
          strokePath != null && strokeStyle && ctx.stroke(strokePath);
      }
    }
    function doFill(fillStyle, fillPath) {
      if (fillPath instanceof Map) {
        fillPath.forEach((fillPath2, fillStyle2) => {
          ctx.fillStyle = ctxFill = fillStyle2;
          ctx.fill(fillPath2);
        });
      } else
        fillPath != null && fillStyle && ctx.fill(fillPath);
    }
    function getIncrSpace(axisIdx, min2, max2, fullDim) {
      let axis = axes[axisIdx];
      let incrSpace;
      if (fullDim <= 0)
        incrSpace = [0, 0];
      else {
        let minSpace = axis._space = axis.space(self, axisIdx, min2, max2, fullDim);
        let incrs = axis._incrs = axis.incrs(self, axisIdx, min2, max2, fullDim, minSpace);
        incrSpace = findIncr(min2, max2, incrs, fullDim, minSpace);
      }
      return axis._found = incrSpace;
    }
    function drawOrthoLines(offs, filts, ori, side, pos0, len, width, stroke, dash, cap) {
      let offset = width % 2 / 2;
      pxAlign == 1 && ctx.translate(offset, offset);
      setCtxStyle(stroke, width, dash, cap, stroke);
      ctx.beginPath();
      let x0, y0, x1, y1, pos1 = pos0 + (side == 0 || side == 3 ? -len : len);
      if (ori == 0) {
        y0 = pos0;
        y1 = pos1;
      } else {
        x0 = pos0;
        x1 = pos1;
      }
      for (let i4 = 0; i4 < offs.length; i4++) {
        if (filts[i4] != null) {
          if (ori == 0)
            x0 = x1 = offs[i4];
          else
            y0 = y1 = offs[i4];
          ctx.moveTo(x0, y0);
          ctx.lineTo(x1, y1);
        }
      }
      ctx.stroke();
      pxAlign == 1 && ctx.translate(-offset, -offset);
    }
    function axesCalc(cycleNum) {
      let converged = true;
      axes.forEach((axis, i4) => {
        if (!axis.show)
          return;
        let scale = scales[axis.scale];
        if (scale.min == null) {
          if (axis._show) {
            converged = false;
            axis._show = false;
            resetYSeries(false);
          }
          return;
        } else {
          if (!axis._show) {
            converged = false;
            axis._show = true;
            resetYSeries(false);
          }
        }
        let side = axis.side;
        let ori = side % 2;
        let { min: min2, max: max2 } = scale;
        let [_incr, _space] = getIncrSpace(i4, min2, max2, ori == 0 ? plotWidCss : plotHgtCss);
        if (_space == 0)
          return;
        let forceMin = scale.distr == 2;
        let _splits = axis._splits = axis.splits(self, i4, min2, max2, _incr, _space, forceMin);
        let splits = scale.distr == 2 ? _splits.map((i5) => data0[i5]) : _splits;
        let incr = scale.distr == 2 ? data0[_splits[1]] - data0[_splits[0]] : _incr;
        let values = axis._values = axis.values(self, axis.filter(self, splits, i4, _space, incr), i4, _space, incr);
        axis._rotate = side == 2 ? axis.rotate(self, values, i4, _space) : 0;
        let oldSize = axis._size;
        axis._size = ceil(axis.size(self, values, i4, cycleNum));
        if (oldSize != null && axis._size != oldSize)
          converged = false;
      });
      return converged;
    }
    function paddingCalc(cycleNum) {
      let converged = true;
      padding.forEach((p4, i4) => {
        let _p = p4(self, i4, sidesWithAxes, cycleNum);
        if (_p != _padding[i4])
          converged = false;
        _padding[i4] = _p;
      });
      return converged;
    }
    function drawAxesGrid() {
      for (let i4 = 0; i4 < axes.length; i4++) {
        let axis = axes[i4];
        if (!axis.show || !axis._show)
          continue;
        let side = axis.side;
        let ori = side % 2;
        let x4, y5;
        let fillStyle = axis.stroke(self, i4);
        let shiftDir = side == 0 || side == 3 ? -1 : 1;
        let [_incr, _space] = axis._found;
        if (axis.label != null) {
          let shiftAmt2 = axis.labelGap * shiftDir;
          let baseLpos = round((axis._lpos + shiftAmt2) * pxRatio);
          setFontStyle(axis.labelFont[0], fillStyle, "center", side == 2 ? TOP : BOTTOM);
          ctx.save();
          if (ori == 1) {
            x4 = y5 = 0;
            ctx.translate(
              baseLpos,
              round(plotTop + plotHgt / 2)
            );
            ctx.rotate((side == 3 ? -PI : PI) / 2);
          } else {
            x4 = round(plotLft + plotWid / 2);
            y5 = baseLpos;
          }
          let _label = isFn(axis.label) ? axis.label(self, i4, _incr, _space) : axis.label;
          ctx.fillText(_label, x4, y5);
          ctx.restore();
        }
        if (_space == 0)
          continue;
        let scale = scales[axis.scale];
        let plotDim = ori == 0 ? plotWid : plotHgt;
        let plotOff = ori == 0 ? plotLft : plotTop;
        let _splits = axis._splits;
        let splits = scale.distr == 2 ? _splits.map((i5) => data0[i5]) : _splits;
        let incr = scale.distr == 2 ? data0[_splits[1]] - data0[_splits[0]] : _incr;
        let ticks2 = axis.ticks;
        let border2 = axis.border;
        let _tickSize = ticks2.show ? ticks2.size : 0;
        let tickSize = round(_tickSize * pxRatio);
        let axisGap = round((axis.alignTo == 2 ? axis._size - _tickSize - axis.gap : axis.gap) * pxRatio);
        let angle = axis._rotate * -PI / 180;
        let basePos = pxRound(axis._pos * pxRatio);
        let shiftAmt = (tickSize + axisGap) * shiftDir;
        let finalPos = basePos + shiftAmt;
        y5 = ori == 0 ? finalPos : 0;
        x4 = ori == 1 ? finalPos : 0;
        let font2 = axis.font[0];
        let textAlign = axis.align == 1 ? LEFT : axis.align == 2 ? RIGHT : angle > 0 ? LEFT : angle < 0 ? RIGHT : ori == 0 ? "center" : side == 3 ? RIGHT : LEFT;
        let textBaseline = angle || ori == 1 ? "middle" : side == 2 ? TOP : BOTTOM;
        setFontStyle(font2, fillStyle, textAlign, textBaseline);
        let lineHeight = axis.font[1] * axis.lineGap;
        let canOffs = _splits.map((val) => pxRound(getPos(val, scale, plotDim, plotOff)));
        let _values = axis._values;
        for (let i5 = 0; i5 < _values.length; i5++) {
          let val = _values[i5];
          if (val != null) {
            if (ori == 0)
              x4 = canOffs[i5];
            else
              y5 = canOffs[i5];
            val = "" + val;
            let _parts = val.indexOf("\n") == -1 ? [val] : val.split(/\n/gm);
            for (let j4 = 0; j4 < _parts.length; j4++) {
              let text2 = _parts[j4];
              if (angle) {
                ctx.save();
                ctx.translate(x4, y5 + j4 * lineHeight);
                ctx.rotate(angle);
                ctx.fillText(text2, 0, 0);
                ctx.restore();
              } else
                ctx.fillText(text2, x4, y5 + j4 * lineHeight);
            }
          }
        }
        if (ticks2.show) {
          drawOrthoLines(
            canOffs,
            ticks2.filter(self, splits, i4, _space, incr),
            ori,
            side,
            basePos,
            tickSize,
            roundDec(ticks2.width * pxRatio, 3),
            ticks2.stroke(self, i4),
            ticks2.dash,
            ticks2.cap
          );
        }
        let grid2 = axis.grid;
        if (grid2.show) {
          drawOrthoLines(
            canOffs,
            grid2.filter(self, splits, i4, _space, incr),
            ori,
            ori == 0 ? 2 : 1,
            ori == 0 ? plotTop : plotLft,
            ori == 0 ? plotHgt : plotWid,
            roundDec(grid2.width * pxRatio, 3),
            grid2.stroke(self, i4),
            grid2.dash,
            grid2.cap
          );
        }
        if (border2.show) {
          drawOrthoLines(
            [basePos],
            [1],
            ori == 0 ? 1 : 0,
            ori == 0 ? 1 : 2,
            ori == 1 ? plotTop : plotLft,
            ori == 1 ? plotHgt : plotWid,
            roundDec(border2.width * pxRatio, 3),
            border2.stroke(self, i4),
            border2.dash,
            border2.cap
          );
        }
      }
      fire("drawAxes");
    }
    function resetYSeries(minMax) {
      series.forEach((s4, i4) => {
        if (i4 > 0) {
          s4._paths = null;
          if (minMax) {
            if (mode == 1) {
              s4.min = null;
              s4.max = null;
            } else {
              s4.facets.forEach((f5) => {
                f5.min = null;
                f5.max = null;
              });
            }
          }
        }
      });
    }
    let queuedCommit = false;
    let deferHooks = false;
    let hooksQueue = [];
    function flushHooks() {
      deferHooks = false;
      for (let i4 = 0; i4 < hooksQueue.length; i4++)
        fire(...hooksQueue[i4]);
      hooksQueue.length = 0;
    }
    function commit() {
      if (!queuedCommit) {
        microTask(_commit);
        queuedCommit = true;
      }
    }
    function batch(fn, _deferHooks = false) {
      queuedCommit = true;
      deferHooks = _deferHooks;
      fn(self);
      _commit();
      if (_deferHooks && hooksQueue.length > 0)
        queueMicrotask(flushHooks);
    }
    self.batch = batch;
    function _commit() {
      if (shouldSetScales) {
        setScales();
        shouldSetScales = false;
      }
      if (shouldConvergeSize) {
        convergeSize();
        shouldConvergeSize = false;
      }
      if (shouldSetSize) {
        setStylePx(under, LEFT, plotLftCss);
        setStylePx(under, TOP, plotTopCss);
        setStylePx(under, WIDTH, plotWidCss);
        setStylePx(under, HEIGHT, plotHgtCss);
        setStylePx(over, LEFT, plotLftCss);
        setStylePx(over, TOP, plotTopCss);
        setStylePx(over, WIDTH, plotWidCss);
        setStylePx(over, HEIGHT, plotHgtCss);
        setStylePx(wrap, WIDTH, fullWidCss);
        setStylePx(wrap, HEIGHT, fullHgtCss);
        can.width = round(fullWidCss * pxRatio);
        can.height = round(fullHgtCss * pxRatio);
        axes.forEach(({ _el, _show, _size, _pos, side }) => {
          if (_el != null) {
            if (_show) {
              let posOffset = side === 3 || side === 0 ? _size : 0;
              let isVt = side % 2 == 1;
              setStylePx(_el, isVt ? "left" : "top", _pos - posOffset);
              setStylePx(_el, isVt ? "width" : "height", _size);
              setStylePx(_el, isVt ? "top" : "left", isVt ? plotTopCss : plotLftCss);
              setStylePx(_el, isVt ? "height" : "width", isVt ? plotHgtCss : plotWidCss);
              remClass(_el, OFF);
            } else
              addClass(_el, OFF);
          }
        });
        ctxStroke = ctxFill = ctxWidth = ctxJoin = ctxCap = ctxFont = ctxAlign = ctxBaseline = ctxDash = null;
        ctxAlpha = 1;
        syncRect(true);
        if (plotLftCss != _plotLftCss || plotTopCss != _plotTopCss || plotWidCss != _plotWidCss || plotHgtCss != _plotHgtCss) {
          resetYSeries(false);
          let pctWid = plotWidCss / _plotWidCss;
          let pctHgt = plotHgtCss / _plotHgtCss;
          if (showCursor && !shouldSetCursor && cursor.left >= 0) {
            cursor.left *= pctWid;
            cursor.top *= pctHgt;
            vCursor && elTrans(vCursor, round(cursor.left), 0, plotWidCss, plotHgtCss);
            hCursor && elTrans(hCursor, 0, round(cursor.top), plotWidCss, plotHgtCss);
            for (let i4 = 0; i4 < cursorPts.length; i4++) {
              let pt = cursorPts[i4];
              if (pt != null) {
                cursorPtsLft[i4] *= pctWid;
                cursorPtsTop[i4] *= pctHgt;
                elTrans(pt, ceil(cursorPtsLft[i4]), ceil(cursorPtsTop[i4]), plotWidCss, plotHgtCss);
              }
            }
          }
          if (select.show && !shouldSetSelect && select.left >= 0 && select.width > 0) {
            select.left *= pctWid;
            select.width *= pctWid;
            select.top *= pctHgt;
            select.height *= pctHgt;
            for (let prop in _hideProps)
              setStylePx(selectDiv, prop, select[prop]);
          }
          _plotLftCss = plotLftCss;
          _plotTopCss = plotTopCss;
          _plotWidCss = plotWidCss;
          _plotHgtCss = plotHgtCss;
        }
        fire("setSize");
        shouldSetSize = false;
      }
      if (fullWidCss > 0 && fullHgtCss > 0) {
        ctx.clearRect(0, 0, can.width, can.height);
        fire("drawClear");
        drawOrder.forEach((fn) => fn());
        fire("draw");
      }
      if (select.show && shouldSetSelect) {
        setSelect(select);
        shouldSetSelect = false;
      }
      if (showCursor && shouldSetCursor) {
        updateCursor(null, true, false);
        shouldSetCursor = false;
      }
      if (legend.show && legend.live && shouldSetLegend) {
        setLegend();
        shouldSetLegend = false;
      }
      if (!ready) {
        ready = true;
        self.status = 1;
        fire("ready");
      }
      viaAutoScaleX = false;
      queuedCommit = false;
    }
    self.redraw = (rebuildPaths, recalcAxes) => {
      shouldConvergeSize = recalcAxes || false;
      if (rebuildPaths !== false)
        _setScale(xScaleKey, scaleX.min, scaleX.max);
      else
        commit();
    };
    function setScale(key2, opts2) {
      let sc = scales[key2];
      if (sc.from == null) {
        if (dataLen == 0) {
          let minMax = sc.range(self, opts2.min, opts2.max, key2);
          opts2.min = minMax[0];
          opts2.max = minMax[1];
        }
        if (opts2.min > opts2.max) {
          let _min = opts2.min;
          opts2.min = opts2.max;
          opts2.max = _min;
        }
        if (dataLen > 1 && opts2.min != null && opts2.max != null && opts2.max - opts2.min < 1e-16)
          return;
        if (key2 == xScaleKey) {
          if (sc.distr == 2 && dataLen > 0) {
            opts2.min = closestIdx(opts2.min, data[0]);
            opts2.max = closestIdx(opts2.max, data[0]);
            if (opts2.min == opts2.max)
              opts2.max++;
          }
        }
        pendScales[key2] = opts2;
        shouldSetScales = true;
        commit();
      }
    }
    self.setScale = setScale;
    let xCursor;
    let yCursor;
    let vCursor;
    let hCursor;
    let rawMouseLeft0;
    let rawMouseTop0;
    let mouseLeft0;
    let mouseTop0;
    let rawMouseLeft1;
    let rawMouseTop1;
    let mouseLeft1;
    let mouseTop1;
    let dragging = false;
    const drag = cursor.drag;
    let dragX = drag.x;
    let dragY = drag.y;
    if (showCursor) {
      if (cursor.x)
        xCursor = placeDiv(CURSOR_X, over);
      if (cursor.y)
        yCursor = placeDiv(CURSOR_Y, over);
      if (scaleX.ori == 0) {
        vCursor = xCursor;
        hCursor = yCursor;
      } else {
        vCursor = yCursor;
        hCursor = xCursor;
      }
      mouseLeft1 = cursor.left;
      mouseTop1 = cursor.top;
    }
    const select = self.select = assign({
      show: true,
      over: true,
      left: 0,
      width: 0,
      top: 0,
      height: 0
    }, opts.select);
    const selectDiv = select.show ? placeDiv(SELECT, select.over ? over : under) : null;
    function setSelect(opts2, _fire) {
      if (select.show) {
        for (let prop in opts2) {
          select[prop] = opts2[prop];
          if (prop in _hideProps)
            setStylePx(selectDiv, prop, opts2[prop]);
        }
        _fire !== false && fire("setSelect");
      }
    }
    self.setSelect = setSelect;
    function toggleDOM(i4) {
      let s4 = series[i4];
      if (s4.show)
        showLegend && remClass(legendRows[i4], OFF);
      else {
        showLegend && addClass(legendRows[i4], OFF);
        if (showCursor) {
          let pt = cursorOnePt ? cursorPts[0] : cursorPts[i4];
          pt != null && elTrans(pt, -10, -10, plotWidCss, plotHgtCss);
        }
      }
    }
    function _setScale(key2, min2, max2) {
      setScale(key2, { min: min2, max: max2 });
    }
    function setSeries(i4, opts2, _fire, _pub) {
      if (opts2.focus != null)
        setFocus(i4);
      if (opts2.show != null) {
        series.forEach((s4, si) => {
          if (si > 0 && (i4 == si || i4 == null)) {
            s4.show = opts2.show;
            toggleDOM(si);
            if (mode == 2) {
              _setScale(s4.facets[0].scale, null, null);
              _setScale(s4.facets[1].scale, null, null);
            } else
              _setScale(s4.scale, null, null);
            commit();
          }
        });
      }
      _fire !== false && fire("setSeries", i4, opts2);
      _pub && pubSync("setSeries", self, i4, opts2);
    }
    self.setSeries = setSeries;
    function setBand(bi, opts2) {
      assign(bands[bi], opts2);
    }
    function addBand(opts2, bi) {
      opts2.fill = fnOrSelf(opts2.fill || null);
      opts2.dir = ifNull(opts2.dir, -1);
      bi = bi == null ? bands.length : bi;
      bands.splice(bi, 0, opts2);
    }
    function delBand(bi) {
      if (bi == null)
        bands.length = 0;
      else
        bands.splice(bi, 1);
    }
    self.addBand = addBand;
    self.setBand = setBand;
    self.delBand = delBand;
    function setAlpha(i4, value) {
      series[i4].alpha = value;
      if (showCursor && cursorPts[i4] != null)
        cursorPts[i4].style.opacity = value;
      if (showLegend && legendRows[i4])
        legendRows[i4].style.opacity = value;
    }
    let closestDist;
    let closestSeries;
    let focusedSeries;
    const FOCUS_TRUE = { focus: true };
    function setFocus(i4) {
      if (i4 != focusedSeries) {
        let allFocused = i4 == null;
        let _setAlpha = focus.alpha != 1;
        series.forEach((s4, i22) => {
          if (mode == 1 || i22 > 0) {
            let isFocused = allFocused || i22 == 0 || i22 == i4;
            s4._focus = allFocused ? null : isFocused;
            _setAlpha && setAlpha(i22, isFocused ? 1 : focus.alpha);
          }
        });
        focusedSeries = i4;
        _setAlpha && commit();
      }
    }
    if (showLegend && cursorFocus) {
      onMouse(mouseleave, legendTable, (e4) => {
        if (cursor._lock)
          return;
        setCursorEvent(e4);
        if (focusedSeries != null)
          setSeries(null, FOCUS_TRUE, true, syncOpts.setSeries);
      });
    }
    function posToVal(pos, scale, can2) {
      let sc = scales[scale];
      if (can2)
        pos = pos / pxRatio - (sc.ori == 1 ? plotTopCss : plotLftCss);
      let dim = plotWidCss;
      if (sc.ori == 1) {
        dim = plotHgtCss;
        pos = dim - pos;
      }
      if (sc.dir == -1)
        pos = dim - pos;
      let _min = sc._min, _max = sc._max, pct = pos / dim;
      let sv = _min + (_max - _min) * pct;
      let distr = sc.distr;
      return distr == 3 ? pow(10, sv) : distr == 4 ? sinh(sv, sc.asinh) : distr == 100 ? sc.bwd(sv) : sv;
    }
    function closestIdxFromXpos(pos, can2) {
      let v4 = posToVal(pos, xScaleKey, can2);
      return closestIdx(v4, data[0], i0, i1);
    }
    self.valToIdx = (val) => closestIdx(val, data[0]);
    self.posToIdx = closestIdxFromXpos;
    self.posToVal = posToVal;
    self.valToPos = (val, scale, can2) => scales[scale].ori == 0 ? getHPos(
      val,
      scales[scale],
      can2 ? plotWid : plotWidCss,
      can2 ? plotLft : 0
    ) : getVPos(
      val,
      scales[scale],
      can2 ? plotHgt : plotHgtCss,
      can2 ? plotTop : 0
    );
    self.setCursor = (opts2, _fire, _pub) => {
      mouseLeft1 = opts2.left;
      mouseTop1 = opts2.top;
      updateCursor(null, _fire, _pub);
    };
    function setSelH(off2, dim) {
      setStylePx(selectDiv, LEFT, select.left = off2);
      setStylePx(selectDiv, WIDTH, select.width = dim);
    }
    function setSelV(off2, dim) {
      setStylePx(selectDiv, TOP, select.top = off2);
      setStylePx(selectDiv, HEIGHT, select.height = dim);
    }
    let setSelX = scaleX.ori == 0 ? setSelH : setSelV;
    let setSelY = scaleX.ori == 1 ? setSelH : setSelV;
    function syncLegend() {
      if (showLegend && legend.live) {
        for (let i4 = mode == 2 ? 1 : 0; i4 < series.length; i4++) {
          if (i4 == 0 && multiValLegend)
            continue;
          let vals = legend.values[i4];
          let j4 = 0;
          for (let k4 in vals)
            legendCells[i4][j4++].firstChild.nodeValue = vals[k4];
        }
      }
    }
    function setLegend(opts2, _fire) {
      if (opts2 != null) {
        if (opts2.idxs) {
          opts2.idxs.forEach((didx, sidx) => {
            activeIdxs[sidx] = didx;
          });
        } else if (!isUndef(opts2.idx))
          activeIdxs.fill(opts2.idx);
        legend.idx = activeIdxs[0];
      }
      if (showLegend && legend.live) {
        for (let sidx = 0; sidx < series.length; sidx++) {
          if (sidx > 0 || mode == 1 && !multiValLegend)
            setLegendValues(sidx, activeIdxs[sidx]);
        }
        syncLegend();
      }
      shouldSetLegend = false;
      _fire !== false && fire("setLegend");
    }
    self.setLegend = setLegend;
    function setLegendValues(sidx, idx) {
      let s4 = series[sidx];
      let src = sidx == 0 && xScaleDistr == 2 ? data0 : data[sidx];
      let val;
      if (multiValLegend)
        val = s4.values(self, sidx, idx) ?? NULL_LEGEND_VALUES;
      else {
        val = s4.value(self, idx == null ? null : src[idx], sidx, idx);
        val = val == null ? NULL_LEGEND_VALUES : { _: val };
      }
      legend.values[sidx] = val;
    }
    function updateCursor(src, _fire, _pub) {
      rawMouseLeft1 = mouseLeft1;
      rawMouseTop1 = mouseTop1;
      [mouseLeft1, mouseTop1] = cursor.move(self, mouseLeft1, mouseTop1);
      cursor.left = mouseLeft1;
      cursor.top = mouseTop1;
      if (showCursor) {
        vCursor && elTrans(vCursor, round(mouseLeft1), 0, plotWidCss, plotHgtCss);
        hCursor && elTrans(hCursor, 0, round(mouseTop1), plotWidCss, plotHgtCss);
      }
      let idx;
      let noDataInRange = i0 > i1;
      closestDist = inf;
      closestSeries = null;
      let xDim = scaleX.ori == 0 ? plotWidCss : plotHgtCss;
      let yDim = scaleX.ori == 1 ? plotWidCss : plotHgtCss;
      if (mouseLeft1 < 0 || dataLen == 0 || noDataInRange) {
        idx = cursor.idx = null;
        for (let i4 = 0; i4 < series.length; i4++) {
          let pt = cursorPts[i4];
          pt != null && elTrans(pt, -10, -10, plotWidCss, plotHgtCss);
        }
        if (cursorFocus)
          setSeries(null, FOCUS_TRUE, true, src == null && syncOpts.setSeries);
        if (legend.live) {
          activeIdxs.fill(idx);
          shouldSetLegend = true;
        }
      } else {
        let mouseXPos, valAtPosX, xPos;
        if (mode == 1) {
          mouseXPos = scaleX.ori == 0 ? mouseLeft1 : mouseTop1;
          valAtPosX = posToVal(mouseXPos, xScaleKey);
          idx = cursor.idx = closestIdx(valAtPosX, data[0], i0, i1);
          xPos = valToPosX(data[0][idx], scaleX, xDim, 0);
        }
        let _ptLft = -10;
        let _ptTop = -10;
        let _ptWid = 0;
        let _ptHgt = 0;
        let _centered = true;
        let _ptFill = "";
        let _ptStroke = "";
        for (let i4 = mode == 2 ? 1 : 0; i4 < series.length; i4++) {
          let s4 = series[i4];
          let idx1 = activeIdxs[i4];
          let yVal1 = idx1 == null ? null : mode == 1 ? data[i4][idx1] : data[i4][1][idx1];
          let idx2 = cursor.dataIdx(self, i4, idx, valAtPosX);
          let yVal2 = idx2 == null ? null : mode == 1 ? data[i4][idx2] : data[i4][1][idx2];
          shouldSetLegend = shouldSetLegend || yVal2 != yVal1 || idx2 != idx1;
          activeIdxs[i4] = idx2;
          if (i4 > 0 && s4.show) {
            let xPos2 = idx2 == null ? -10 : idx2 == idx ? xPos : valToPosX(mode == 1 ? data[0][idx2] : data[i4][0][idx2], scaleX, xDim, 0);
            let yPos = yVal2 == null ? -10 : valToPosY(yVal2, mode == 1 ? scales[s4.scale] : scales[s4.facets[1].scale], yDim, 0);
            if (cursorFocus && yVal2 != null) {
              let mouseYPos = scaleX.ori == 1 ? mouseLeft1 : mouseTop1;
              let dist = abs(focus.dist(self, i4, idx2, yPos, mouseYPos));
              if (dist < closestDist) {
                let bias = focus.bias;
                if (bias != 0) {
                  let mouseYVal = posToVal(mouseYPos, s4.scale);
                  let seriesYValSign = yVal2 >= 0 ? 1 : -1;
                  let mouseYValSign = mouseYVal >= 0 ? 1 : -1;
                  if (mouseYValSign == seriesYValSign && (mouseYValSign == 1 ? bias == 1 ? yVal2 >= mouseYVal : yVal2 <= mouseYVal : (
                    // >= 0
                    bias == 1 ? yVal2 <= mouseYVal : yVal2 >= mouseYVal
                  ))) {
                    closestDist = dist;
                    closestSeries = i4;
                  }
                } else {
                  closestDist = dist;
                  closestSeries = i4;
                }
              }
            }
            if (shouldSetLegend || cursorOnePt) {
              let hPos, vPos;
              if (scaleX.ori == 0) {
                hPos = xPos2;
                vPos = yPos;
              } else {
                hPos = yPos;
                vPos = xPos2;
              }
              let ptWid, ptHgt, ptLft, ptTop, ptStroke, ptFill, centered = true, getBBox = points2.bbox;
              if (getBBox != null) {
                centered = false;
                let bbox = getBBox(self, i4);
                ptLft = bbox.left;
                ptTop = bbox.top;
                ptWid = bbox.width;
                ptHgt = bbox.height;
              } else {
                ptLft = hPos;
                ptTop = vPos;
                ptWid = ptHgt = points2.size(self, i4);
              }
              ptFill = points2.fill(self, i4);
              ptStroke = points2.stroke(self, i4);
              if (cursorOnePt) {
                if (i4 == closestSeries && closestDist <= focus.prox) {
                  _ptLft = ptLft;
                  _ptTop = ptTop;
                  _ptWid = ptWid;
                  _ptHgt = ptHgt;
                  _centered = centered;
                  _ptFill = ptFill;
                  _ptStroke = ptStroke;
                }
              } else {
                let pt = cursorPts[i4];
                if (pt != null) {
                  cursorPtsLft[i4] = ptLft;
                  cursorPtsTop[i4] = ptTop;
                  elSize(pt, ptWid, ptHgt, centered);
                  elColor(pt, ptFill, ptStroke);
                  elTrans(pt, ceil(ptLft), ceil(ptTop), plotWidCss, plotHgtCss);
                }
              }
            }
          }
        }
        if (cursorOnePt) {
          let p4 = focus.prox;
          let focusChanged = focusedSeries == null ? closestDist <= p4 : closestDist > p4 || closestSeries != focusedSeries;
          if (shouldSetLegend || focusChanged) {
            let pt = cursorPts[0];
            if (pt != null) {
              cursorPtsLft[0] = _ptLft;
              cursorPtsTop[0] = _ptTop;
              elSize(pt, _ptWid, _ptHgt, _centered);
              elColor(pt, _ptFill, _ptStroke);
              elTrans(pt, ceil(_ptLft), ceil(_ptTop), plotWidCss, plotHgtCss);
            }
          }
        }
      }
      if (select.show && dragging) {
        if (src != null) {
          let [xKey, yKey] = syncOpts.scales;
          let [matchXKeys, matchYKeys] = syncOpts.match;
          let [xKeySrc, yKeySrc] = src.cursor.sync.scales;
          let sdrag = src.cursor.drag;
          dragX = sdrag._x;
          dragY = sdrag._y;
          if (dragX || dragY) {
            let { left, top, width, height } = src.select;
            let sori = src.scales[xKeySrc].ori;
            let sPosToVal = src.posToVal;
            let sOff, sDim, sc, a5, b4;
            let matchingX = xKey != null && matchXKeys(xKey, xKeySrc);
            let matchingY = yKey != null && matchYKeys(yKey, yKeySrc);
            if (matchingX && dragX) {
              if (sori == 0) {
                sOff = left;
                sDim = width;
              } else {
                sOff = top;
                sDim = height;
              }
              sc = scales[xKey];
              a5 = valToPosX(sPosToVal(sOff, xKeySrc), sc, xDim, 0);
              b4 = valToPosX(sPosToVal(sOff + sDim, xKeySrc), sc, xDim, 0);
              setSelX(min(a5, b4), abs(b4 - a5));
            } else
              setSelX(0, xDim);
            if (matchingY && dragY) {
              if (sori == 1) {
                sOff = left;
                sDim = width;
              } else {
                sOff = top;
                sDim = height;
              }
              sc = scales[yKey];
              a5 = valToPosY(sPosToVal(sOff, yKeySrc), sc, yDim, 0);
              b4 = valToPosY(sPosToVal(sOff + sDim, yKeySrc), sc, yDim, 0);
              setSelY(min(a5, b4), abs(b4 - a5));
            } else
              setSelY(0, yDim);
          } else
            hideSelect();
        } else {
          let rawDX = abs(rawMouseLeft1 - rawMouseLeft0);
          let rawDY = abs(rawMouseTop1 - rawMouseTop0);
          if (scaleX.ori == 1) {
            let _rawDX = rawDX;
            rawDX = rawDY;
            rawDY = _rawDX;
          }
          dragX = drag.x && rawDX >= drag.dist;
          dragY = drag.y && rawDY >= drag.dist;
          let uni = drag.uni;
          if (uni != null) {
            if (dragX && dragY) {
              dragX = rawDX >= uni;
              dragY = rawDY >= uni;
              if (!dragX && !dragY) {
                if (rawDY > rawDX)
                  dragY = true;
                else
                  dragX = true;
              }
            }
          } else if (drag.x && drag.y && (dragX || dragY))
            dragX = dragY = true;
          let p0, p1;
          if (dragX) {
            if (scaleX.ori == 0) {
              p0 = mouseLeft0;
              p1 = mouseLeft1;
            } else {
              p0 = mouseTop0;
              p1 = mouseTop1;
            }
            setSelX(min(p0, p1), abs(p1 - p0));
            if (!dragY)
              setSelY(0, yDim);
          }
          if (dragY) {
            if (scaleX.ori == 1) {
              p0 = mouseLeft0;
              p1 = mouseLeft1;
            } else {
              p0 = mouseTop0;
              p1 = mouseTop1;
            }
            setSelY(min(p0, p1), abs(p1 - p0));
            if (!dragX)
              setSelX(0, xDim);
          }
          if (!dragX && !dragY) {
            setSelX(0, 0);
            setSelY(0, 0);
          }
        }
      }
      drag._x = dragX;
      drag._y = dragY;
      if (src == null) {
        if (_pub) {
          if (syncKey != null) {
            let [xSyncKey, ySyncKey] = syncOpts.scales;
            syncOpts.values[0] = xSyncKey != null ? posToVal(scaleX.ori == 0 ? mouseLeft1 : mouseTop1, xSyncKey) : null;
            syncOpts.values[1] = ySyncKey != null ? posToVal(scaleX.ori == 1 ? mouseLeft1 : mouseTop1, ySyncKey) : null;
          }
          pubSync(mousemove, self, mouseLeft1, mouseTop1, plotWidCss, plotHgtCss, idx);
        }
        if (cursorFocus) {
          let shouldPub = _pub && syncOpts.setSeries;
          let p4 = focus.prox;
          if (focusedSeries == null) {
            if (closestDist <= p4)
              setSeries(closestSeries, FOCUS_TRUE, true, shouldPub);
          } else {
            if (closestDist > p4)
              setSeries(null, FOCUS_TRUE, true, shouldPub);
            else if (closestSeries != focusedSeries)
              setSeries(closestSeries, FOCUS_TRUE, true, shouldPub);
          }
        }
      }
      if (shouldSetLegend) {
        legend.idx = idx;
        setLegend();
      }
      _fire !== false && fire("setCursor");
    }
    let rect2 = null;
    Object.defineProperty(self, "rect", {
      get() {
        if (rect2 == null)
          syncRect(false);
        return rect2;
      }
    });
    function syncRect(defer = false) {
      if (defer)
        rect2 = null;
      else {
        rect2 = over.getBoundingClientRect();
        fire("syncRect", rect2);
      }
    }
    function mouseMove(e4, src, _l, _t, _w, _h, _i) {
      if (cursor._lock)
        return;
      if (dragging && e4 != null && e4.movementX == 0 && e4.movementY == 0)
        return;
      cacheMouse(e4, src, _l, _t, _w, _h, _i, false, e4 != null);
      if (e4 != null)
        updateCursor(null, true, true);
      else
        updateCursor(src, true, false);
    }
    function cacheMouse(e4, src, _l, _t, _w, _h, _i, initial, snap) {
      if (rect2 == null)
        syncRect(false);
      setCursorEvent(e4);
      if (e4 != null) {
        _l = e4.clientX - rect2.left;
        _t = e4.clientY - rect2.top;
      } else {
        if (_l < 0 || _t < 0) {
          mouseLeft1 = -10;
          mouseTop1 = -10;
          return;
        }
        let [xKey, yKey] = syncOpts.scales;
        let syncOptsSrc = src.cursor.sync;
        let [xValSrc, yValSrc] = syncOptsSrc.values;
        let [xKeySrc, yKeySrc] = syncOptsSrc.scales;
        let [matchXKeys, matchYKeys] = syncOpts.match;
        let rotSrc = src.axes[0].side % 2 == 1;
        let xDim = scaleX.ori == 0 ? plotWidCss : plotHgtCss, yDim = scaleX.ori == 1 ? plotWidCss : plotHgtCss, _xDim = rotSrc ? _h : _w, _yDim = rotSrc ? _w : _h, _xPos = rotSrc ? _t : _l, _yPos = rotSrc ? _l : _t;
        if (xKeySrc != null)
          _l = matchXKeys(xKey, xKeySrc) ? getPos(xValSrc, scales[xKey], xDim, 0) : -10;
        else
          _l = xDim * (_xPos / _xDim);
        if (yKeySrc != null)
          _t = matchYKeys(yKey, yKeySrc) ? getPos(yValSrc, scales[yKey], yDim, 0) : -10;
        else
          _t = yDim * (_yPos / _yDim);
        if (scaleX.ori == 1) {
          let __l = _l;
          _l = _t;
          _t = __l;
        }
      }
      if (snap && (src == null || src.cursor.event.type == mousemove)) {
        if (_l <= 1 || _l >= plotWidCss - 1)
          _l = incrRound(_l, plotWidCss);
        if (_t <= 1 || _t >= plotHgtCss - 1)
          _t = incrRound(_t, plotHgtCss);
      }
      if (initial) {
        rawMouseLeft0 = _l;
        rawMouseTop0 = _t;
        [mouseLeft0, mouseTop0] = cursor.move(self, _l, _t);
      } else {
        mouseLeft1 = _l;
        mouseTop1 = _t;
      }
    }
    const _hideProps = {
      width: 0,
      height: 0,
      left: 0,
      top: 0
    };
    function hideSelect() {
      setSelect(_hideProps, false);
    }
    let downSelectLeft;
    let downSelectTop;
    let downSelectWidth;
    let downSelectHeight;
    function mouseDown(e4, src, _l, _t, _w, _h, _i) {
      dragging = true;
      dragX = dragY = drag._x = drag._y = false;
      cacheMouse(e4, src, _l, _t, _w, _h, _i, true, false);
      if (e4 != null) {
        onMouse(mouseup, doc, mouseUp, false);
        pubSync(mousedown, self, mouseLeft0, mouseTop0, plotWidCss, plotHgtCss, null);
      }
      let { left, top, width, height } = select;
      downSelectLeft = left;
      downSelectTop = top;
      downSelectWidth = width;
      downSelectHeight = height;
    }
    function mouseUp(e4, src, _l, _t, _w, _h, _i) {
      dragging = drag._x = drag._y = false;
      cacheMouse(e4, src, _l, _t, _w, _h, _i, false, true);
      let { left, top, width, height } = select;
      let hasSelect = width > 0 || height > 0;
      let chgSelect = downSelectLeft != left || downSelectTop != top || downSelectWidth != width || downSelectHeight != height;
      hasSelect && chgSelect && setSelect(select);
      if (drag.setScale && hasSelect && chgSelect) {
        let xOff = left, xDim = width, yOff = top, yDim = height;
        if (scaleX.ori == 1) {
          xOff = top, xDim = height, yOff = left, yDim = width;
        }
        if (dragX) {
          _setScale(
            xScaleKey,
            posToVal(xOff, xScaleKey),
            posToVal(xOff + xDim, xScaleKey)
          );
        }
        if (dragY) {
          for (let k4 in scales) {
            let sc = scales[k4];
            if (k4 != xScaleKey && sc.from == null && sc.min != inf) {
              _setScale(
                k4,
                posToVal(yOff + yDim, k4),
                posToVal(yOff, k4)
              );
            }
          }
        }
        hideSelect();
      } else if (cursor.lock) {
        cursor._lock = !cursor._lock;
        updateCursor(src, true, e4 != null);
      }
      if (e4 != null) {
        offMouse(mouseup, doc);
        pubSync(mouseup, self, mouseLeft1, mouseTop1, plotWidCss, plotHgtCss, null);
      }
    }
    function mouseLeave(e4, src, _l, _t, _w, _h, _i) {
      if (cursor._lock)
        return;
      setCursorEvent(e4);
      let _dragging = dragging;
      if (dragging) {
        let snapH = true;
        let snapV = true;
        let snapProx = 10;
        let dragH, dragV;
        if (scaleX.ori == 0) {
          dragH = dragX;
          dragV = dragY;
        } else {
          dragH = dragY;
          dragV = dragX;
        }
        if (dragH && dragV) {
          snapH = mouseLeft1 <= snapProx || mouseLeft1 >= plotWidCss - snapProx;
          snapV = mouseTop1 <= snapProx || mouseTop1 >= plotHgtCss - snapProx;
        }
        if (dragH && snapH)
          mouseLeft1 = mouseLeft1 < mouseLeft0 ? 0 : plotWidCss;
        if (dragV && snapV)
          mouseTop1 = mouseTop1 < mouseTop0 ? 0 : plotHgtCss;
        updateCursor(null, true, true);
        dragging = false;
      }
      mouseLeft1 = -10;
      mouseTop1 = -10;
      activeIdxs.fill(null);
      updateCursor(null, true, true);
      if (_dragging)
        dragging = _dragging;
    }
    function dblClick(e4, src, _l, _t, _w, _h, _i) {
      if (cursor._lock)
        return;
      setCursorEvent(e4);
      autoScaleX();
      hideSelect();
      if (e4 != null)
        pubSync(dblclick, self, mouseLeft1, mouseTop1, plotWidCss, plotHgtCss, null);
    }
    function syncPxRatio() {
      axes.forEach(syncFontSize);
      _setSize(self.width, self.height, true);
    }
    on(dppxchange, win, syncPxRatio);
    const events = {};
    events.mousedown = mouseDown;
    events.mousemove = mouseMove;
    events.mouseup = mouseUp;
    events.dblclick = dblClick;
    events["setSeries"] = (e4, src, idx, opts2) => {
      let seriesIdxMatcher2 = syncOpts.match[2];
      idx = seriesIdxMatcher2(self, src, idx);
      idx != -1 && setSeries(idx, opts2, true, false);
    };
    if (showCursor) {
      onMouse(mousedown, over, mouseDown);
      onMouse(mousemove, over, mouseMove);
      onMouse(mouseenter, over, (e4) => {
        setCursorEvent(e4);
        syncRect(false);
      });
      onMouse(mouseleave, over, mouseLeave);
      onMouse(dblclick, over, dblClick);
      cursorPlots.add(self);
      self.syncRect = syncRect;
    }
    const hooks = self.hooks = opts.hooks || {};
    function fire(evName, a1, a22) {
      if (deferHooks)
        hooksQueue.push([evName, a1, a22]);
      else {
        if (evName in hooks) {
          hooks[evName].forEach((fn) => {
            fn.call(null, self, a1, a22);
          });
        }
      }
    }
    (opts.plugins || []).forEach((p4) => {
      for (let evName in p4.hooks)
        hooks[evName] = (hooks[evName] || []).concat(p4.hooks[evName]);
    });
    const seriesIdxMatcher = (self2, src, srcSeriesIdx) => srcSeriesIdx;
    const syncOpts = assign({
      key: null,
      setSeries: false,
      filters: {
        pub: retTrue,
        sub: retTrue
      },
      scales: [xScaleKey, series[1] ? series[1].scale : null],
      match: [retEq, retEq, seriesIdxMatcher],
      values: [null, null]
    }, cursor.sync);
    if (syncOpts.match.length == 2)
      syncOpts.match.push(seriesIdxMatcher);
    cursor.sync = syncOpts;
    const syncKey = syncOpts.key;
    const sync = _sync(syncKey);
    function pubSync(type, src, x4, y5, w4, h4, i4) {
      if (syncOpts.filters.pub(type, src, x4, y5, w4, h4, i4))
        sync.pub(type, src, x4, y5, w4, h4, i4);
    }
    sync.sub(self);
    function pub(type, src, x4, y5, w4, h4, i4) {
      if (syncOpts.filters.sub(type, src, x4, y5, w4, h4, i4))
        events[type](null, src, x4, y5, w4, h4, i4);
    }
    self.pub = pub;
    function destroy() {
      sync.unsub(self);
      cursorPlots.delete(self);
      mouseListeners.clear();
      off(dppxchange, win, syncPxRatio);
      root.remove();
      legendTable?.remove();
      fire("destroy");
    }
    self.destroy = destroy;
    function _init() {
      fire("init", opts, data);
      setData(data || opts.data, false);
      if (pendScales[xScaleKey])
        setScale(xScaleKey, pendScales[xScaleKey]);
      else
        autoScaleX();
      shouldSetSelect = select.show && (select.width > 0 || select.height > 0);
      shouldSetCursor = shouldSetLegend = true;
      _setSize(opts.width, opts.height);
    }
    series.forEach(initSeries);
    axes.forEach(initAxis);
    if (then) {
      if (then instanceof HTMLElement) {
        then.appendChild(root);
        _init();
      } else
        then(self, _init);
    } else
      _init();
    return self;
  }
  uPlot.assign = assign;
  uPlot.fmtNum = fmtNum;
  uPlot.rangeNum = rangeNum;
  uPlot.rangeLog = rangeLog;
  uPlot.rangeAsinh = rangeAsinh;
  uPlot.orient = orient;
  uPlot.pxRatio = pxRatio;
  {
    uPlot.join = join;
  }
  {
    uPlot.fmtDate = fmtDate;
    uPlot.tzDate = tzDate;
  }
  uPlot.sync = _sync;
  {
    uPlot.addGap = addGap;
    uPlot.clipGaps = clipGaps;
    let paths = uPlot.paths = {
      points
    };
    paths.linear = linear;
    paths.stepped = stepped;
    paths.bars = bars;
    paths.spline = monotoneCubic;
  }

  // parts/chart.tsx
  var HEIGHT2 = 190;
  var LEAST_SECONDS = 30;
  var spanOf = (first, last) => [Math.min(first, last - LEAST_SECONDS), last];
  var clock = (seconds) => new Date(seconds * 1e3).toLocaleTimeString(void 0, { hour12: false });
  function Chart({ times, lines, format }) {
    const box = _2(null), plot = _2(void 0);
    const data = [times, ...lines.map((line) => line.values)];
    y2(() => {
      const element = box.current;
      if (!element) return;
      const axis = {
        stroke: colour("muted"),
        grid: { stroke: colour("line"), width: 1 },
        ticks: { show: false },
        font: `11px ${colour("sans")}`
      };
      const series = lines.map(
        (line, place) => ({
          label: line.label,
          stroke: colour(line.colour),
          fill: place === 0 ? `${colour(line.colour)}22` : void 0,
          width: 2,
          // Without the pointer, the legend has the latest values.
          value: ({ data: data2 }, pointed, own, at) => {
            const value = at === null ? data2[own]?.[data2[0].length - 1] : pointed;
            return typeof value === "number" ? format(value) : "\u2013";
          }
        })
      );
      plot.current = new uPlot(
        {
          width: element.clientWidth,
          height: HEIGHT2,
          padding: [12, 24, 0, 0],
          cursor: { y: false, drag: { x: false } },
          scales: {
            x: { range: (_6, first, last) => spanOf(first ?? Infinity, last ?? Date.now() / 1e3) },
            y: { range: (_6, __, most) => [0, (most || 1) * 1.15] }
          },
          axes: [
            { ...axis, size: 28, space: 90, grid: { show: false }, values: (_6, ticks2) => ticks2.map(clock) },
            { ...axis, size: 60, values: (_6, ticks2) => ticks2.map(format) }
          ],
          series: [{ label: "Time", value: (_6, value) => value ? clock(value) : "\u2013" }, ...series]
        },
        data,
        element
      );
      const observer = new ResizeObserver(() => plot.current?.setSize({ width: element.clientWidth, height: HEIGHT2 }));
      observer.observe(element);
      return () => {
        observer.disconnect();
        plot.current?.destroy();
      };
    }, [theme.value]);
    y2(() => {
      plot.current?.setData(data);
      plot.current?.setLegend({});
    }, [times.at(-1)]);
    return /* @__PURE__ */ a4("div", { class: "chart", ref: box });
  }

  // pages/node/metrics.ts
  var LINE2 = /^\w*?((?:rest|grpc)_responses_(?:total|duration_seconds_bucket)|memory_resident_bytes|storage_free_bytes|postgres_up|postgres_connections(?:_max)?|collections_total|collection_dead_replicas)(\{.*\})? (\S+)$/gm;
  var readingOf = (text2, time) => ({
    time,
    metrics: [...text2.matchAll(LINE2)].map(([, name = "", labels = "", value]) => ({
      name,
      labels,
      value: Number(value)
    }))
  });
  var total = ({ metrics }, name, labels = /(?:)/) => sum(
    metrics.filter((metric) => metric.name.endsWith(name) && labels.test(metric.labels)).map((metric) => metric.value)
  );
  function bucketsOf({ metrics }) {
    const buckets = /* @__PURE__ */ new Map();
    for (const { labels, value } of metrics) {
      const bound = /\ble="([^"]+)"/.exec(labels)?.[1], seconds = bound === "+Inf" ? Infinity : Number(bound);
      if (bound) buckets.set(seconds, (buckets.get(seconds) ?? 0) + value);
    }
    return buckets;
  }
  function percentile(buckets, share) {
    const rank = share * (buckets.at(-1)?.[1] ?? 0), at = buckets.findIndex(([, requests]) => requests >= rank);
    if (rank <= 0) return null;
    const [low, below] = buckets[at - 1] ?? [0, 0], [high, within] = buckets[at] ?? [0, 0];
    return high === Infinity ? low : low + (high - low) * (rank - below) / (within - below);
  }
  function ratesBetween(old, now) {
    const rate = (name, labels) => Math.max(0, total(now, name, labels) - total(old, name, labels)) / (now.time - old.time);
    const before = bucketsOf(old), buckets = [...bucketsOf(now)].map(([bound, requests]) => [bound, requests - (before.get(bound) ?? 0)]).sort((a5, b4) => a5[0] - b4[0]);
    return {
      time: now.time,
      requests: rate("responses_total"),
      failures: rate("rest_responses_total", /status="5/) + rate("grpc_responses_total", /status="(2|12|13|14|15)"/),
      p50: percentile(buckets, 0.5),
      p95: percentile(buckets, 0.95),
      p99: percentile(buckets, 0.99)
    };
  }

  // pages/node/traffic.tsx
  var KEPT2 = 200;
  function Traffic() {
    const past = _2({ rates: [] });
    const { data, error, reload } = useLoad(
      async (signal) => {
        const reading2 = readingOf(await text("GET", "/metrics", void 0, signal), Date.now() / 1e3), { reading: old, rates: rates2 } = past.current;
        past.current = { reading: reading2, rates: old ? [...rates2, ratesBetween(old, reading2)].slice(-KEPT2) : rates2 };
        return past.current;
      },
      [],
      ({ rates: rates2 }) => rates2.length < 3 ? 1e3 : 3e3
    );
    const { reading, rates = [] } = data ?? {}, last = rates.at(-1), times = rates.map(({ time }) => time);
    const line = (label, colour2, key) => ({
      label,
      colour: colour2,
      values: rates.map((rate) => rate[key])
    });
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(Notice, { retry: reload, children: error ?? (reading && total(reading, "postgres_up") === 0 && "PostgreSQL does not answer. The node's log says why.") }),
      /* @__PURE__ */ a4("div", { class: "stats", children: [
        /* @__PURE__ */ a4(Stat, { label: "Requests a second", note: "reads and updates of points", children: last && rounded(last.requests) }),
        /* @__PURE__ */ a4(Stat, { label: "95th percentile", note: last?.p50 ? `median ${duration(last.p50)}` : "no requests just now", children: last?.p95 ? duration(last.p95) : void 0 }),
        /* @__PURE__ */ a4(
          Stat,
          {
            label: "Connections in use",
            note: reading && `of ${total(reading, "postgres_connections_max")} to PostgreSQL`,
            children: reading && total(reading, "postgres_connections", /"used"/)
          }
        ),
        /* @__PURE__ */ a4(
          Stat,
          {
            label: "Free disk space",
            note: reading && `vecextd uses ${bytes(total(reading, "memory_resident_bytes"))} of memory`,
            children: reading && bytes(total(reading, "storage_free_bytes"))
          }
        )
      ] }),
      /* @__PURE__ */ a4("div", { class: "pair", children: [
        /* @__PURE__ */ a4(Card, { title: "Requests a second", children: /* @__PURE__ */ a4(
          Chart,
          {
            times,
            format: rounded,
            lines: [line("All", "hue-1", "requests"), line("Failed", "bad", "failures")]
          }
        ) }),
        /* @__PURE__ */ a4(Card, { title: "Duration", children: /* @__PURE__ */ a4(
          Chart,
          {
            times,
            format: duration,
            lines: [line("Median", "hue-1", "p50"), line("95%", "hue-2", "p95"), line("99%", "hue-3", "p99")]
          }
        ) })
      ] })
    ] });
  }

  // pages/node/page.tsx
  var Liveness = () => /* @__PURE__ */ a4(Badge, { tone: isWatched.value ? "good" : "plain", children: [
    /* @__PURE__ */ a4("i", { class: "dot" }),
    isWatched.value ? "Live" : "Paused while you are away"
  ] });
  function Node() {
    const app = useLoad(
      (signal) => get("/telemetry?details_level=0", signal),
      []
    ).data?.app;
    const blocked = lack("globalRead");
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(
        PageHead,
        {
          title: "Node",
          about: app && `Running since ${moment(app.startup)}, with the API of Qdrant ${app.version}`,
          children: [
            apiKey.value && /* @__PURE__ */ a4(TokenButton, {}),
            /* @__PURE__ */ a4(Liveness, {})
          ]
        }
      ),
      blocked ? /* @__PURE__ */ a4($, { children: [
        /* @__PURE__ */ a4(Notice, { tone: "plain", children: [
          "The node's load is hidden. ",
          blocked
        ] }),
        /* @__PURE__ */ a4(Issues, {})
      ] }) : /* @__PURE__ */ a4($, { children: [
        /* @__PURE__ */ a4(WriteLock, {}),
        /* @__PURE__ */ a4(Traffic, {}),
        /* @__PURE__ */ a4("div", { class: "pair", children: [
          /* @__PURE__ */ a4(Issues, {}),
          /* @__PURE__ */ a4(Quota, {})
        ] }),
        /* @__PURE__ */ a4(SlowRequests, {})
      ] })
    ] });
  }

  // pages/cluster/names.ts
  var peerName = (cluster, id) => cluster.peers[id]?.uri.replace(/^https?:\/\/|\/$/g, "") ?? `peer ${id}`;
  var isAbsent = (cluster, id) => !(id in cluster.peers);
  var failureOf = (cluster, id) => cluster.message_send_failures[cluster.peers[id]?.uri ?? ""]?.latest_error;

  // pages/cluster/rebalance.tsx
  var LISTED = 50;
  function RebalanceDialog({ cluster, onChange, title, request }) {
    const plan = useLoad(
      (signal) => call("POST", "/cluster/rebalance", { ...request, dry_run: true }, signal),
      []
    );
    const start = async () => {
      await call("POST", "/cluster/rebalance", request);
      toast("The transfers have begun.");
      onChange();
    };
    const row = (move, place) => /* @__PURE__ */ a4("tr", { children: [
      /* @__PURE__ */ a4("td", { class: "main", children: /* @__PURE__ */ a4(Name, { children: move.collection }) }),
      /* @__PURE__ */ a4("td", { children: [
        move.sync ? "Copy" : "Move",
        " shard ",
        move.shard_id
      ] }),
      /* @__PURE__ */ a4("td", { class: "wide muted", children: peerName(cluster, move.from_peer_id) }),
      /* @__PURE__ */ a4("td", { children: peerName(cluster, move.to_peer_id) })
    ] }, place);
    return /* @__PURE__ */ a4(FormDialog, { title, kind: "broad", verb: "Start", disabled: !plan.data?.moves_total, onSubmit: start, children: /* @__PURE__ */ a4(Await, { of: plan, children: ({ moves, moves_total, bytes_total }) => moves_total === 0 ? /* @__PURE__ */ a4("p", { children: "No shard needs to move." }) : /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4("p", { children: [
        "This takes ",
        plural(moves_total, "transfer"),
        " of ",
        bytes(bytes_total),
        " in all, one at a time. Clients can keep working.",
        moves_total > LISTED && ` These are the first ${LISTED}.`
      ] }),
      /* @__PURE__ */ a4(Card, { children: /* @__PURE__ */ a4(Table, { heads: ["Collection", "Step", "~From", "To"], children: moves.slice(0, LISTED).map(row) }) })
    ] }) }) });
  }
  function RebalanceProgress({ last, onChange }) {
    if (last?.status === "failed") return /* @__PURE__ */ a4(Notice, { children: [
      "The last rebalancing failed: ",
      last.error
    ] });
    if (last?.status !== "running") return null;
    const stop = () => confirm({
      title: "Stop the rebalancing?",
      verb: "Stop",
      text: "The running transfer is aborted. Finished moves stay.",
      action: () => call("DELETE", "/cluster/rebalance").then(onChange)
    });
    return /* @__PURE__ */ a4(
      Card,
      {
        title: "Rebalancing",
        tools: /* @__PURE__ */ a4(Button, { blocked: lack("manage"), onClick: stop, children: "Stop" }),
        children: /* @__PURE__ */ a4("div", { class: "body stack tight", children: [
          /* @__PURE__ */ a4(Meter, { label: "Rebalancing", share: last.moves_done / last.moves_total }),
          /* @__PURE__ */ a4("small", { children: [
            last.moves_done,
            " of ",
            plural(last.moves_total, "transfer"),
            " done"
          ] })
        ] })
      }
    );
  }

  // pages/cluster/peers.tsx
  function RemoveDialog({ cluster, onChange, id }) {
    const [force, setForce] = s2(false);
    const remove = async () => {
      await call("DELETE", `/cluster/peer/${id}?force=${force}`);
      toast("The peer is removed.");
      onChange();
    };
    return /* @__PURE__ */ a4(FormDialog, { title: "Remove the peer?", verb: "Remove", isDangerous: true, onSubmit: remove, children: [
      /* @__PURE__ */ a4("p", { children: [
        /* @__PURE__ */ a4(Quoted, { children: peerName(cluster, id) }),
        " leaves the cluster, and can only join again with empty storage. If it runs, drain it first."
      ] }),
      /* @__PURE__ */ a4(Check, { checked: force, onChange: setForce, children: [
        "Also drop its replicas. ",
        /* @__PURE__ */ a4("b", { children: "A shard without another active replica loses its points." })
      ] })
    ] });
  }
  var AbsentPeer = (props) => /* @__PURE__ */ a4("div", { class: "notice warn", role: "note", children: [
    /* @__PURE__ */ a4(Icon, { name: "alert" }),
    /* @__PURE__ */ a4("p", { children: [
      "Peer ",
      props.id,
      " has replicas, but is not in the cluster. Let it join again, or remove it with its replicas."
    ] }),
    /* @__PURE__ */ a4(Button, { blocked: lack("manage"), onClick: () => open(/* @__PURE__ */ a4(RemoveDialog, { ...props })), children: "Remove the absent peer" })
  ] });
  function PeerList(props) {
    const { cluster } = props;
    const row = (id) => /* @__PURE__ */ a4("tr", { children: [
      /* @__PURE__ */ a4("td", { class: "main", children: /* @__PURE__ */ a4("div", { class: "line", children: [
        /* @__PURE__ */ a4("span", { class: "strong line", children: /* @__PURE__ */ a4(Name, { children: peerName(cluster, id) }) }),
        id === cluster.peer_id && /* @__PURE__ */ a4("span", { class: "wide", children: /* @__PURE__ */ a4(Badge, { children: "This peer" }) }),
        id === cluster.raft_info.leader && /* @__PURE__ */ a4("span", { class: "wide", children: /* @__PURE__ */ a4(Badge, { tone: "accent", children: "Leader" }) })
      ] }) }),
      /* @__PURE__ */ a4("td", { class: "wide mono muted", children: id }),
      /* @__PURE__ */ a4("td", { children: failureOf(cluster, id) === void 0 ? /* @__PURE__ */ a4(Badge, { tone: "good", children: [
        /* @__PURE__ */ a4("i", { class: "dot" }),
        "Up"
      ] }) : /* @__PURE__ */ a4(Badge, { tone: "bad", title: failureOf(cluster, id), children: [
        /* @__PURE__ */ a4("i", { class: "dot" }),
        "Unreachable"
      ] }) }),
      /* @__PURE__ */ a4("td", { class: "actions", children: [
        /* @__PURE__ */ a4(
          Button,
          {
            kind: "quiet",
            blocked: lack("manage"),
            onClick: () => open(/* @__PURE__ */ a4(RebalanceDialog, { ...props, title: "Drain the peer", request: { drain: [id] } })),
            children: "Drain"
          }
        ),
        /* @__PURE__ */ a4(
          Button,
          {
            kind: "quiet",
            icon: "trash",
            label: "Remove the peer",
            blocked: lack("manage"),
            onClick: () => open(/* @__PURE__ */ a4(RemoveDialog, { ...props, id }))
          }
        )
      ] })
    ] }, id);
    return /* @__PURE__ */ a4(Card, { title: "Peers", children: /* @__PURE__ */ a4(Table, { heads: ["Address", "~Id", "State", ""], children: Object.keys(cluster.peers).map(Number).map(row) }) });
  }

  // pages/cluster/shards.tsx
  var replicasOf = (shards) => [...shards.local_shards, ...shards.remote_shards];
  var needsAttention = (shards) => shards.shard_transfers.length > 0 || replicasOf(shards).some(({ state }) => state !== "Active" && state !== "Listener");
  var TONES = { Active: "good", Listener: "plain", Dead: "bad", Absent: "bad" };
  function ShardRow({ cluster, peers, shards }) {
    const badge = ({ shard_id, shard_key, state }, peer) => {
      const word = isAbsent(cluster, peer) ? "Absent" : state === "Active" && failureOf(cluster, peer) !== void 0 ? "Unreachable" : state;
      return /* @__PURE__ */ a4(Badge, { tone: TONES[word] ?? "warn", title: `Shard ${shard_id} is ${word}`, children: [
        "#",
        shard_id,
        shard_key !== void 0 && /* @__PURE__ */ a4(Name, { children: `\xB7 key ${stringify(shard_key)}` }),
        word !== "Active" && /* @__PURE__ */ a4("b", { children: word })
      ] }, shard_id);
    };
    return /* @__PURE__ */ a4("tr", { children: [
      /* @__PURE__ */ a4("td", { children: /* @__PURE__ */ a4("div", { class: "line", children: [
        /* @__PURE__ */ a4("a", { class: "strong", href: collectionLink(shards.name, "indexes"), children: /* @__PURE__ */ a4(Name, { children: shards.name }) }),
        shards.resharding_operations?.[0] && /* @__PURE__ */ a4(Badge, { tone: "warn", children: "Resharding" })
      ] }) }),
      peers.map((peer) => /* @__PURE__ */ a4("td", { children: /* @__PURE__ */ a4("div", { class: "row replicas", children: replicasOf(shards).filter((replica) => (replica.peer_id ?? cluster.peer_id) === peer).map((replica) => badge(replica, peer)) }) }, peer))
    ] });
  }
  function TransferRow({ cluster, onChange, name, transfer: transfer2 }) {
    const { shard_id, to_shard_id, from, to, sync, comment } = transfer2, [, done, total2] = /\((\d+)\/([1-9]\d*)\)/.exec(comment ?? "") ?? [];
    const abort = () => confirm({
      title: "Abort the transfer?",
      verb: "Abort",
      text: to_shard_id !== void 0 ? "This also ends the resharding or promotion that the transfer belongs to." : sync ? "The new replica is marked dead, and the cluster then repairs it." : "The new replica is dropped, and the old one stays.",
      action: async () => {
        await call("POST", `${pathOf(name)}/cluster`, {
          abort_transfer: { shard_id, to_shard_id, from_peer_id: from, to_peer_id: to }
        });
        toast("The transfer is aborted.");
        onChange();
      }
    });
    return /* @__PURE__ */ a4("li", { children: [
      /* @__PURE__ */ a4("div", { class: "stack tight grow", children: [
        /* @__PURE__ */ a4("p", { children: [
          sync ? "Copying" : "Moving",
          " shard ",
          shard_id,
          " of ",
          /* @__PURE__ */ a4(Quoted, { children: name }),
          " from ",
          peerName(cluster, from),
          " to",
          " ",
          peerName(cluster, to)
        ] }),
        /* @__PURE__ */ a4(Meter, { label: "Progress of the transfer", share: total2 ? Number(done) / Number(total2) : void 0 }),
        /* @__PURE__ */ a4("small", { children: comment ?? "Starting" })
      ] }),
      /* @__PURE__ */ a4(Button, { blocked: lack("manage"), onClick: abort, children: "Abort" })
    ] });
  }

  // pages/cluster/placement.tsx
  var PAGE = 20;
  async function loadShards(names, signal) {
    const one = (name) => get(`${pathOf(name)}/cluster`, signal).then(
      (shards) => [{ ...shards, name }],
      (error) => {
        if (error instanceof ApiError && error.status === 404) return [];
        throw error;
      }
    );
    return (await Promise.all(names.map(one))).flat();
  }
  async function troubledAmong(names, progress, signal) {
    const troubled = [];
    for (let start = 0; start < names.length; start += PAGE) {
      progress(start / names.length);
      troubled.push(
        ...(await loadShards(names.slice(start, start + PAGE), signal)).filter(needsAttention).map(({ name }) => name)
      );
    }
    return troubled;
  }
  function Placement({ cluster, onChange, round: round2 }) {
    const [text2, setText] = s2(""), [onlyTroubled, setOnlyTroubled] = s2(false), [scanned, setScanned] = s2(0);
    const names = useLoad(
      async (signal) => onlyTroubled ? troubledAmong(await collectionNames(signal), setScanned, signal) : collectionNames(signal),
      [onlyTroubled]
    );
    const { shown, pager } = usePages(
      (names.data ?? []).filter((name) => contains(name, text2)),
      PAGE
    );
    const loaded = useLoad(
      async (signal) => names.data && loadShards(shown, signal),
      [shown.join("/"), names.data, round2],
      (all) => all?.some(needsAttention) ? 2e3 : 5e3
    );
    const transfers = (loaded.data ?? []).flatMap(
      ({ name, shard_transfers }) => shard_transfers.map((transfer2) => ({ name, transfer: transfer2 }))
    );
    const dead = (loaded.data ?? []).flatMap(replicasOf).filter(({ state }) => state === "Dead").length;
    const holders = (loaded.data ?? []).flatMap(replicasOf).flatMap(({ peer_id }) => peer_id ?? []);
    const peers = [.../* @__PURE__ */ new Set([...Object.keys(cluster.peers).map(Number), ...holders])];
    const heads = ["Collection", ...peers.map((id) => peerName(cluster, id))];
    return /* @__PURE__ */ a4($, { children: [
      peers.filter((id) => isAbsent(cluster, id)).map((id) => /* @__PURE__ */ a4(AbsentPeer, { ...{ cluster, onChange, id } }, id)),
      dead > 0 && /* @__PURE__ */ a4(Notice, { tone: "warn", children: [
        plural(dead, "replica is", "replicas are"),
        " dead. Start the peer, and it repairs itself. If the peer is lost, remove it and then restore the replicas."
      ] }),
      transfers.length > 0 && /* @__PURE__ */ a4(Card, { title: "Transfers", children: /* @__PURE__ */ a4("ul", { class: "rows", children: transfers.map((entry) => /* @__PURE__ */ a4(
        TransferRow,
        {
          ...{ cluster, onChange },
          ...entry
        },
        `${entry.name} ${entry.transfer.shard_id} ${entry.transfer.to_shard_id} ${entry.transfer.to}`
      )) }) }),
      /* @__PURE__ */ a4(
        Card,
        {
          title: "Shards",
          tools: /* @__PURE__ */ a4($, { children: [
            /* @__PURE__ */ a4(Check, { checked: onlyTroubled, onChange: setOnlyTroubled, children: "Only with transfers or faults" }),
            /* @__PURE__ */ a4(Finder, { label: "Find a collection", value: text2, onChange: setText })
          ] }),
          children: [
            onlyTroubled && names.isLoading && /* @__PURE__ */ a4("div", { class: "working", children: /* @__PURE__ */ a4(Meter, { label: "Collections checked", share: scanned }) }),
            /* @__PURE__ */ a4(Notice, { retry: names.reload, children: names.error }),
            /* @__PURE__ */ a4(Await, { of: loaded, children: (all = []) => all.length === 0 ? /* @__PURE__ */ a4("p", { class: "body muted", children: "No collection was found." }) : /* @__PURE__ */ a4("div", { class: "placement", children: /* @__PURE__ */ a4(Table, { heads, children: all.map((shards) => /* @__PURE__ */ a4(ShardRow, { cluster, peers, shards }, shards.name)) }) }) }),
            pager
          ]
        }
      )
    ] });
  }

  // pages/cluster/page.tsx
  async function loadCluster(signal) {
    const status = await get("/cluster", signal), cluster = status.status === "enabled" ? status : void 0;
    return { cluster, last: cluster ? await get("/cluster/rebalance", signal) : null };
  }
  var Alone = () => /* @__PURE__ */ a4(Card, { children: /* @__PURE__ */ a4(
    Empty,
    {
      icon: "cluster",
      title: "This node runs alone",
      text: "To spread collections over several machines, back it up and restart it with an address. Then let the others join.",
      children: /* @__PURE__ */ a4(Code, { children: "vecextd --uri http://a:6335\nvecextd --uri http://b:6335 --bootstrap http://a:6335" })
    }
  ) });
  function Overview() {
    const [round2, setRound] = s2(0), onChange = () => setRound((old) => old + 1);
    const loaded = useLoad(
      loadCluster,
      [round2],
      ({ cluster, last }) => !cluster ? 0 : last?.status === "running" ? 1500 : 5e3
    ), peers = loaded.data?.cluster;
    const fix = (title, request) => peers && /* @__PURE__ */ a4(
      Button,
      {
        blocked: lack("manage"),
        onClick: () => open(/* @__PURE__ */ a4(RebalanceDialog, { cluster: peers, ...{ onChange, title, request } })),
        children: title
      }
    );
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(
        PageHead,
        {
          title: "Cluster",
          about: loaded.data && (peers ? plural(Object.keys(peers.peers).length, "peer") : "A single node"),
          children: [
            peers && /* @__PURE__ */ a4(Liveness, {}),
            fix("Restore replicas", { restore_replicas: true }),
            fix("Rebalance", {})
          ]
        }
      ),
      /* @__PURE__ */ a4(Await, { of: loaded, rows: 5, children: ({ cluster, last }) => !cluster ? /* @__PURE__ */ a4(Alone, {}) : /* @__PURE__ */ a4($, { children: [
        cluster.raft_info.leader === null && /* @__PURE__ */ a4(Notice, { children: "This peer sees no majority. Collections cannot change and no replica can take over. Start the missing peers." }),
        /* @__PURE__ */ a4(PeerList, { cluster, onChange }),
        /* @__PURE__ */ a4(RebalanceProgress, { last, onChange }),
        /* @__PURE__ */ a4(Placement, { cluster, onChange, round: round2 })
      ] }) })
    ] });
  }
  function Cluster() {
    const blocked = lack("globalRead");
    return blocked ? /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(PageHead, { title: "Cluster", about: "Peers and shards" }),
      /* @__PURE__ */ a4(Card, { children: /* @__PURE__ */ a4(Empty, { icon: "key", title: "This key cannot see the cluster", text: blocked }) })
    ] }) : /* @__PURE__ */ a4(Overview, {});
  }

  // parts/status.tsx
  var STATES = {
    green: ["good", "Ready"],
    yellow: ["warn", "Indexing"],
    grey: ["plain", "Waiting"],
    red: ["bad", "Failed"]
  };
  var STALE = ["bad", "Behind its source"];
  function Status({ info }) {
    const [tone, text2] = info.attached_table && info.status === "red" ? STALE : STATES[info.status];
    return /* @__PURE__ */ a4(Badge, { tone, title: info.optimizer_status === "ok" ? void 0 : info.optimizer_status.error, children: [
      /* @__PURE__ */ a4("i", { class: "dot" }),
      text2
    ] });
  }
  function VectorSummary({ info }) {
    const vectors = vectorsOf(info), others = vectors.length - 2;
    const title = vectors.map((vector) => `${vector.name || "default"}: ${shapeOf(vector)}`).join("\n");
    return /* @__PURE__ */ a4("span", { title, children: [
      vectors.slice(0, 2).map(shapeOf).join(" + ") || "No vectors",
      others > 0 && ` + ${others} more`
    ] });
  }

  // data/payload.ts
  var NESTING = "\0";
  var DEEPEST = 3;
  var WIDEST = 50;
  var NAMING = /^(title|name)$/i;
  var TEXTUAL = /^(text|content|page_content|document|body)$/i;
  var labelOf = (key) => key.replaceAll(NESTING, ".");
  var isMainKey = (key) => NAMING.test(key) || TEXTUAL.test(key);
  function leavesOf(payload, depth = 1) {
    return Object.entries(payload ?? {}).flatMap(([key, value]) => {
      const inner = isObject(value) && depth < DEEPEST ? leavesOf(value, depth + 1) : [];
      if (inner.length === 0 || inner.length > WIDEST) return [[key, value]];
      return inner.map(([part, leaf]) => [key + NESTING + part, leaf]);
    });
  }
  var valueAt = (payload, key) => key.split(NESTING).reduce((value, part) => isObject(value) ? value[part] : void 0, payload);
  function gist(payload) {
    const leaves = leavesOf(payload), texts = leaves.filter(([, value]) => typeof value === "string");
    const main = texts.find(([key]) => NAMING.test(key)) ?? texts.find(([key]) => TEXTUAL.test(key)) ?? texts.sort((a5, b4) => String(b4[1]).length - String(a5[1]).length)[0];
    const rest = leaves.filter((leaf) => leaf !== main).slice(0, 6);
    return [
      preview(main?.[1], 300),
      rest.map(([key, value]) => `${key.split(NESTING).at(-1)}: ${preview(value, 100)}`).join(" \xB7 ")
    ];
  }

  // filter/conditions.ts
  var listOf = (clause) => Array.isArray(clause) ? clause : clause === void 0 || clause === null ? [] : [clause];
  function withCondition(filter, clause, condition) {
    const others = listOf(filter?.[clause]).filter((other) => stringify(other) !== stringify(condition));
    return { ...filter, [clause]: [...others, condition] };
  }
  var pathOfName = (key) => /^[\p{L}\p{N}_-]+$/u.test(key) ? key : /["\\]/.test(key) || !key ? void 0 : `"${key}"`;
  function pathOfKey(key) {
    const parts = key.split(NESTING).map(pathOfName);
    return parts.every(Boolean) ? parts.join(".") : void 0;
  }
  function equals(key, value, type) {
    if (value === null) return { is_null: { key } };
    if (typeof value === "boolean" || typeof value === "string" && value.length <= 256)
      return { key, match: { value } };
    if (!isNumber(value)) return void 0;
    const canMatch = isInteger(value) && type !== "float" && BigInt(String(value)) < 2n ** 63n;
    return canMatch ? { key, match: { value } } : { key, range: { gte: value, lte: value } };
  }
  var TESTS = [
    "is",
    "is not",
    "has the words",
    "is at least",
    "is at most",
    "is empty",
    "is not empty"
  ];
  function typedValue(text2, type) {
    if (type === "keyword" || type === "uuid" || type === "text") return text2;
    try {
      const value = parse(text2);
      return Array.isArray(value) || isObject(value) ? text2 : value;
    } catch {
      return text2;
    }
  }
  function conditionOf(key, test, text2, type) {
    const value = typedValue(text2, type), clause = test.startsWith("is not") ? "must_not" : "must";
    if (test.endsWith("empty")) return [clause, { is_empty: { key } }];
    if (test === "has the words") return [clause, { key, match: { text: text2 } }];
    if (test.startsWith("is at")) return [clause, { key, range: { [test === "is at least" ? "gte" : "lte"]: value } }];
    return [clause, equals(key, value, type) ?? { key, match: { value } }];
  }
  var SIGNS = {
    value: "=",
    any: "in",
    except: "not in",
    text: "has",
    gt: ">",
    gte: "\u2265",
    lt: "<",
    lte: "\u2264"
  };
  function describe(condition) {
    if (!isObject(condition)) return preview(condition, 60);
    if (isObject(condition.is_empty)) return `${condition.is_empty.key} is empty`;
    if (isObject(condition.is_null)) return `${condition.is_null.key} is null`;
    const test = condition.match ?? condition.range;
    if (!isObject(test) || Object.keys(condition).length !== 2) return preview(condition, 60);
    if (test.gte !== void 0 && String(test.gte) === String(test.lte)) return `${condition.key} = ${test.gte}`;
    return `${condition.key} ${Object.entries(test).map(([name, value]) => `${SIGNS[name] ?? name} ${preview(value, 40)}`).join(", ")}`;
  }

  // filter/scope.ts
  function parameter(text2) {
    try {
      return text2 ? parse(text2) : void 0;
    } catch {
      return text2;
    }
  }
  function scope() {
    const { filter, shard } = address.value.parameters;
    return { filter: parameter(filter), shard_key: parameter(shard) };
  }
  function currentFilter() {
    const { filter } = scope();
    return isObject(filter) ? filter : void 0;
  }
  function setFilter(filter = {}) {
    const clauses = Object.entries(filter).filter(
      ([, clause]) => clause !== void 0 && !(Array.isArray(clause) && clause.length === 0)
    );
    change({ filter: clauses.length > 0 ? stringify(Object.fromEntries(clauses)) : void 0 });
  }
  var addCondition = (clause, condition) => setFilter(withCondition(currentFilter(), clause, condition));
  var pointLink = ({ id, shard_key }) => linkWith({ point: String(id), of: shard_key === void 0 ? void 0 : stringify(shard_key) });
  var pointKey = ({ id, shard_key }) => stringify([id, shard_key ?? null]);

  // parts/json_tree.tsx
  var FIRST_ITEMS = 50;
  var FIRST_LETTERS = 600;
  function Leaf({ value }) {
    const [shown, setShown] = s2(FIRST_LETTERS);
    if (typeof value !== "string")
      return /* @__PURE__ */ a4("span", { class: `mono ${isNumber(value) ? "digits" : "word"}`, children: preview(value) });
    if (/^https?:\/\/\S{1,2000}$/.test(value))
      return /* @__PURE__ */ a4("a", { href: value, target: "_blank", rel: "noopener noreferrer", children: value });
    return /* @__PURE__ */ a4("span", { class: "text", dir: "auto", children: [
      value.slice(0, shown) || /* @__PURE__ */ a4("span", { class: "muted", children: "empty text" }),
      value.length > shown && /* @__PURE__ */ a4("button", { type: "button", class: "link", onClick: () => setShown(shown * 10), children: [
        " ",
        "\u2026 ",
        count(value.length - shown),
        " more characters"
      ] })
    ] });
  }
  function Member({ name, value }) {
    const [isOpen, setOpen] = s2(false);
    const size = Array.isArray(value) ? value.length : isObject(value) ? Object.keys(value).length : 0;
    if (size === 0)
      return /* @__PURE__ */ a4("li", { children: [
        /* @__PURE__ */ a4("bdi", { class: "member", children: name }),
        /* @__PURE__ */ a4(Leaf, { value })
      ] });
    return /* @__PURE__ */ a4("li", { class: "branch", children: /* @__PURE__ */ a4("details", { onToggle: (event) => setOpen(event.currentTarget.open), children: [
      /* @__PURE__ */ a4("summary", { children: [
        /* @__PURE__ */ a4("bdi", { class: "member", children: name }),
        /* @__PURE__ */ a4("span", { class: "name mono", children: preview(value, 80) }),
        /* @__PURE__ */ a4("small", { children: plural(size, Array.isArray(value) ? "item" : "key") })
      ] }),
      isOpen && /* @__PURE__ */ a4(JsonTree, { value })
    ] }) });
  }
  function JsonTree({ value }) {
    const [shown, setShown] = s2(FIRST_ITEMS);
    if (!Array.isArray(value) && !isObject(value)) return /* @__PURE__ */ a4(Leaf, { value });
    const size = Array.isArray(value) ? value.length : Object.keys(value).length;
    const members2 = Array.isArray(value) ? Object.entries(value.slice(0, shown)) : Object.entries(value).slice(0, shown);
    return /* @__PURE__ */ a4("ul", { class: "tree", children: [
      members2.map(([name, item]) => /* @__PURE__ */ a4(Member, { name, value: item }, name)),
      size > shown && /* @__PURE__ */ a4("li", { children: /* @__PURE__ */ a4("button", { type: "button", class: "link", onClick: () => setShown(shown + 500), children: [
        "Show more of the remaining ",
        count(size - shown)
      ] }) })
    ] });
  }

  // pages/points/lookup.ts
  var AT_ONCE = 20;
  async function pointsWithId({ path, shardKeys }, id, key, signal) {
    const keys = key === void 0 && shardKeys.length > 0 ? shardKeys : [key], points2 = [];
    const under = async (shard_key) => (await read(
      `${path}/points`,
      { ids: [parseId(id)], with_payload: true, with_vector: true, shard_key },
      signal
    )).result;
    for (let start = 0; start < keys.length; start += AT_ONCE)
      points2.push(...(await Promise.all(keys.slice(start, start + AT_ONCE).map(under))).flat());
    return points2;
  }

  // pages/points/drawer.tsx
  var pointChanges = y3(0);
  function notePointChange(collection) {
    pointChanges.value++;
    collection.reload();
  }
  var close = () => change({ point: void 0, of: void 0 });
  var selection = (point) => ({ points: [point.id], shard_key: point.shard_key });
  function Payload({ collection, point, draft, setDraft, isStale }) {
    const action = useAction(), payload = point.payload ?? {};
    const save2 = (event) => {
      event.preventDefault();
      action.run(async () => {
        await call("PUT", `${collection.path}/points/payload?wait=true`, {
          ...selection(point),
          payload: parseObject(draft ?? "", "A payload")
        });
        toast("The payload is saved.");
        setDraft();
        notePointChange(collection);
      });
    };
    return /* @__PURE__ */ a4("form", { class: "stack", onSubmit: save2, children: [
      /* @__PURE__ */ a4("div", { class: "row", children: [
        /* @__PURE__ */ a4("h3", { class: "grow", children: "Payload" }),
        draft === void 0 ? /* @__PURE__ */ a4($, { children: [
          /* @__PURE__ */ a4(
            Button,
            {
              kind: "quiet",
              icon: "copy",
              label: "Copy the payload",
              onClick: () => copy(pretty(payload))
            },
            "copy"
          ),
          /* @__PURE__ */ a4(
            Button,
            {
              disabled: isStale,
              icon: "edit",
              blocked: lack("pointsWrite", collection.name),
              onClick: () => setDraft(pretty(payload)),
              children: "Edit"
            },
            "edit"
          )
        ] }) : /* @__PURE__ */ a4($, { children: [
          /* @__PURE__ */ a4(Button, { onClick: () => setDraft(), children: "Discard" }, "discard"),
          /* @__PURE__ */ a4(Button, { submits: true, kind: "primary", isBusy: action.isBusy, children: "Save" }, "save")
        ] })
      ] }),
      draft !== void 0 ? /* @__PURE__ */ a4($, { children: [
        /* @__PURE__ */ a4(Notice, { children: action.error }),
        /* @__PURE__ */ a4(Editor, { label: "Payload", rows: 10, value: draft, onChange: setDraft })
      ] }) : Object.keys(payload).length > 0 ? /* @__PURE__ */ a4(JsonTree, { value: payload }) : /* @__PURE__ */ a4("p", { class: "muted", children: "This point has no payload." })
    ] });
  }
  function Vectors({ collection, point }) {
    const vectors = namedVectors(point.vector), targets = vectorsOf(collection.info).filter(({ name }) => vectors[name]);
    const { filter, shard } = address.value.parameters;
    return /* @__PURE__ */ a4("div", { class: "stack", children: [
      /* @__PURE__ */ a4("h3", { children: "Vectors" }),
      targets.length === 0 && /* @__PURE__ */ a4("p", { class: "muted", children: "This point has no vectors." }),
      targets.map((target) => /* @__PURE__ */ a4("div", { class: "vector", children: [
        /* @__PURE__ */ a4("div", { class: "line", children: [
          /* @__PURE__ */ a4(Name, { children: vectorLabel(target.name) }),
          /* @__PURE__ */ a4(Badge, { children: shapeOf(target) }),
          /* @__PURE__ */ a4("span", { class: "grow" }),
          /* @__PURE__ */ a4(
            Button,
            {
              kind: "quiet",
              icon: "copy",
              label: "Copy the vector",
              onClick: () => copy(stringify(vectors[target.name]))
            }
          ),
          /* @__PURE__ */ a4(
            Button,
            {
              icon: "search",
              onClick: () => go(
                collectionLink(collection.name, "search", {
                  like: String(point.id),
                  using: target.name,
                  filter,
                  shard: point.shard_key === void 0 ? shard : stringify(point.shard_key)
                })
              ),
              children: "Similar"
            }
          )
        ] }),
        /* @__PURE__ */ a4("span", { class: "name mono muted", children: preview(vectors[target.name]) })
      ] }, target.name))
    ] });
  }
  var Choice = ({ points: points2 }) => /* @__PURE__ */ a4("div", { class: "body stack", children: [
    /* @__PURE__ */ a4("p", { children: "Several shard keys have a point with this id. Choose one." }),
    /* @__PURE__ */ a4("nav", { class: "menu", children: points2.map((point) => /* @__PURE__ */ a4("a", { href: pointLink(point), children: /* @__PURE__ */ a4(Name, { children: `Shard key ${stringify(point.shard_key)}` }) }, pointKey(point))) })
  ] });
  function PointDrawer({ collection, id, shardKey }) {
    const [draft, setDraft] = s2();
    const found = useLoad((signal) => pointsWithId(collection, id, parameter(shardKey), signal), [pointChanges.value]);
    const leave = () => draft === void 0 ? close() : confirm({
      title: "Discard your changes?",
      text: "The edited payload is not saved.",
      verb: "Discard",
      action: close
    });
    const remove = (point) => confirm({
      title: "Delete the point?",
      verb: "Delete",
      text: /* @__PURE__ */ a4($, { children: [
        "This deletes the point ",
        /* @__PURE__ */ a4(Quoted, { children: id }),
        point.shard_key !== void 0 && ` of the shard key ${stringify(point.shard_key)}`,
        " with its payload and vectors. It cannot be undone."
      ] }),
      action: async () => {
        await call("POST", `${collection.path}/points/delete?wait=true`, selection(point));
        toast("The point is deleted.");
        close();
        notePointChange(collection);
      }
    });
    return /* @__PURE__ */ a4(Dialog, { kind: "drawer", title: `Point ${id}`, onClose: leave, children: /* @__PURE__ */ a4(Await, { of: found, rows: 6, children: ([point, ...others]) => point && others.length > 0 ? /* @__PURE__ */ a4(Choice, { points: [point, ...others] }) : !point ? /* @__PURE__ */ a4(Empty, { icon: "search", title: "There is no such point", text: "Check the id. The point may have been deleted." }) : /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4("div", { class: "body stack roomy", children: [
        point.shard_key !== void 0 && /* @__PURE__ */ a4("p", { class: "muted", children: [
          "Shard key ",
          /* @__PURE__ */ a4(Quoted, { children: stringify(point.shard_key) })
        ] }),
        /* @__PURE__ */ a4(
          Payload,
          {
            collection,
            point,
            draft,
            setDraft,
            isStale: found.isLoading
          }
        ),
        /* @__PURE__ */ a4(Vectors, { collection, point })
      ] }),
      /* @__PURE__ */ a4("footer", { children: [
        /* @__PURE__ */ a4(Button, { icon: "copy", onClick: () => copy(id), children: "Copy the id" }),
        /* @__PURE__ */ a4(Button, { icon: "trash", blocked: lack("pointsWrite", collection.name), onClick: () => remove(point), children: "Delete" })
      ] })
    ] }) }) });
  }

  // pages/points/add.tsx
  function randomVector(target) {
    if (target.kind === "sparse" || target.kind === "text") return { indices: [1, 7], values: [0.5, 1] };
    const number = () => target.params.datatype === "uint8" ? Math.floor(Math.random() * 256) : Math.round(Math.random() * 2e3 - 1e3) / 1e3;
    const row = Array.from({ length: target.params.size }, number);
    return target.kind === "multi" ? [row] : row;
  }
  function AddDialog({ collection }) {
    const keys = collection.shardKeys.map((key2) => stringify(key2));
    const [id, setId] = s2(""), [payload, setPayload] = s2("{}"), [key, setKey] = s2(address.value.parameters.shard ?? keys[0] ?? "");
    const [vector, setVector] = s2(
      () => pretty(Object.fromEntries(vectorsOf(collection.info).map((target) => [target.name, randomVector(target)])))
    );
    const add = async () => {
      const point = { id: parseId(id), vector: parse(vector), payload: parseObject(payload, "A payload") }, shard_key = parameter(key);
      const found = await call("POST", `${collection.path}/points`, {
        ids: [point.id],
        with_payload: false,
        shard_key
      });
      if (found.length > 0) throw new Error("A point with this id exists. Open it to change it.");
      await call("PUT", `${collection.path}/points?wait=true`, {
        points: [point],
        shard_key,
        update_mode: "insert_only"
      });
      toast("The point is added.");
      notePointChange(collection);
    };
    return /* @__PURE__ */ a4(FormDialog, { title: "Add a point", kind: "broad", verb: "Add", onSubmit: add, children: [
      /* @__PURE__ */ a4("div", { class: "fields", children: [
        /* @__PURE__ */ a4(Field, { label: "Id", children: /* @__PURE__ */ a4(Input, { required: true, value: id, placeholder: "A whole number or a UUID", onChange: setId }) }),
        keys.length > 0 && /* @__PURE__ */ a4(Field, { label: "Shard key", children: /* @__PURE__ */ a4(Select, { value: key, options: keys, onChange: setKey }) })
      ] }),
      /* @__PURE__ */ a4(Field, { label: "Payload", children: /* @__PURE__ */ a4(Editor, { label: "Payload", rows: 4, value: payload, onChange: setPayload }) }),
      /* @__PURE__ */ a4(Field, { label: "Vectors by name", hint: "These numbers are random examples. The default vector has the empty name.", children: /* @__PURE__ */ a4(Editor, { label: "Vectors", rows: 3, value: vector, onChange: setVector }) })
    ] });
  }

  // filter/bar.tsx
  function ConditionDialog({ collection, paths = [] }) {
    const schema = collection.info.payload_schema;
    const [key, setKey] = s2(""), [test, setTest] = s2("is"), [text2, setText] = s2("");
    const type = schema[key]?.data_type;
    return /* @__PURE__ */ a4(FormDialog, { title: "Add a condition", verb: "Add", onSubmit: () => addCondition(...conditionOf(key, test, text2, type)), children: [
      /* @__PURE__ */ a4(
        Field,
        {
          label: "Field",
          hint: !key ? "A key or a path, such as author.name." : type ? `It has an index of the type ${type}.` : "It has no index, so the filter reads every point.",
          children: /* @__PURE__ */ a4(Input, { required: true, list: "paths", value: key, onChange: setKey })
        }
      ),
      /* @__PURE__ */ a4("datalist", { id: "paths", children: [.../* @__PURE__ */ new Set([...Object.keys(schema), ...paths])].map((path) => /* @__PURE__ */ a4("option", { value: path }, path)) }),
      /* @__PURE__ */ a4("div", { class: "fields", children: [
        /* @__PURE__ */ a4(Field, { label: "Test", children: /* @__PURE__ */ a4(Select, { value: test, options: TESTS, onChange: setTest }) }),
        !test.endsWith("empty") && /* @__PURE__ */ a4(Field, { label: "Value", children: /* @__PURE__ */ a4(Input, { value: text2, onChange: setText }) })
      ] })
    ] });
  }
  function JsonDialog() {
    const [text2, setText] = s2(pretty(scope().filter ?? { must: [] }));
    return /* @__PURE__ */ a4(
      FormDialog,
      {
        title: "Filter as JSON",
        kind: "broad",
        verb: "Apply",
        onSubmit: () => setFilter(text2.trim() ? parseObject(text2, "A filter") : {}),
        children: [
          /* @__PURE__ */ a4(Editor, { label: "Filter", rows: 12, value: text2, onChange: setText }),
          /* @__PURE__ */ a4("p", { class: "muted", children: "Any of Qdrant's filters works here, with must, should and must_not." })
        ]
      }
    );
  }
  var Chip = ({ text: text2, onRemove }) => /* @__PURE__ */ a4("span", { class: "chip", children: [
    /* @__PURE__ */ a4(Name, { children: text2 }),
    /* @__PURE__ */ a4("button", { type: "button", "aria-label": `Remove ${text2}`, onClick: onRemove, children: /* @__PURE__ */ a4(Icon, { name: "close" }) })
  ] });
  function chipsOf(clause, content) {
    const replace = (rest) => setFilter({ ...currentFilter(), [clause]: rest });
    const conditions = listOf(content);
    if (clause !== "must" && clause !== "must_not")
      return /* @__PURE__ */ a4(Chip, { text: conditions.map(describe).join(" or "), onRemove: () => replace() }, clause);
    return conditions.map((condition, place) => /* @__PURE__ */ a4(
      Chip,
      {
        text: (clause === "must" ? "" : "not ") + describe(condition),
        onRemove: () => replace(conditions.filter((other) => other !== condition))
      },
      `${clause}${place}`
    ));
  }
  function FilterBar(props) {
    const { shardKeys } = props.collection, { shard = "", filter } = address.value.parameters;
    const chips = Object.entries(currentFilter() ?? {}).flatMap(([clause, content]) => chipsOf(clause, content));
    return /* @__PURE__ */ a4("div", { class: "row grow filters", children: [
      shardKeys.length > 0 && /* @__PURE__ */ a4(
        Select,
        {
          label: "Shard key",
          value: shard,
          options: [
            ["", "All shard keys"],
            ...shardKeys.map((key) => [stringify(key), `Shard key ${stringify(key)}`])
          ],
          onChange: (key) => change({ shard: key })
        }
      ),
      /* @__PURE__ */ a4(Button, { icon: "filter", onClick: () => open(/* @__PURE__ */ a4(ConditionDialog, { ...props })), children: "Filter" }),
      /* @__PURE__ */ a4(Button, { kind: "quiet", label: "Edit the filter as JSON", onClick: () => open(/* @__PURE__ */ a4(JsonDialog, {})), children: "JSON" }),
      chips,
      filter && chips.length !== 1 && /* @__PURE__ */ a4(Button, { kind: "quiet", onClick: () => setFilter(), children: "Clear" })
    ] });
  }

  // pages/search/form.tsx
  var MODES = {
    dense: ["Point", "Vector"],
    multi: ["Point", "Vector"],
    sparse: ["Point", "Vector", "Text"],
    text: ["Text"]
  };
  var MATCHES = [
    ["any", "Any word"],
    ["all", "All words"],
    ["plain", "Plain words"]
  ];
  var isApproximate = (target) => "params" in target;
  function exampleOf2(mode, text2, model, websearch) {
    if (!text2.trim())
      throw new Error(`Enter ${{ Point: "the id of a point", Vector: "a vector", Text: "some words" }[mode]} first.`);
    if (mode === "Point") return { id: parseId(text2) };
    return mode === "Text" ? { text: text2, model, websearch } : { vector: parse(/^\s*[[{]/.test(text2) ? text2 : `[${text2}]`) };
  }
  async function randomId({ path, info }, target) {
    const { filter, shard_key } = scope(), must = [{ has_vector: target.name }, ...filter ? [filter] : []];
    const request = {
      query: { sample: "random" },
      limit: 1,
      filter: info.config.strict_mode_config?.enabled ? filter : { must },
      shard_key
    };
    const [point] = (await read(`${path}/points/query${timeoutOf(info)}`, request)).result.points;
    if (!point) throw new Error("No point here has this vector.");
    return String(point.id);
  }
  function SearchForm({
    collection,
    first,
    isBusy,
    onAsk
  }) {
    const { like, using = "" } = address.value.parameters, targets = targetsOf(collection.info), limits = limitsOf(collection.info);
    const [place, setPlace] = s2(
      Math.max(
        0,
        targets.findIndex(({ name }) => name === using)
      )
    );
    const [wanted, setMode] = s2("Point"), [texts, setTexts] = s2({ Point: like ?? "", Vector: "", Text: "" });
    const [limit, setLimit] = s2(String(Math.min(10, limits.results))), [ef, setEf] = s2(""), [error, setError] = s2();
    const models = useFeatures(0).inference_models, [typedModel, setModel] = s2();
    const target = targets[place] ?? first, model = models && isApproximate(target) ? typedModel ?? models[0] ?? "" : void 0, modes = MODES[model === void 0 ? target.kind : "sparse"], mode = modes.includes(wanted) ? wanted : modes[0];
    const [match, setMatch] = s2("any"), websearch = target.kind === "text" && match !== "plain" ? { all_words: match === "all", typos: true } : void 0;
    const setText = (text2) => setTexts({ ...texts, [mode]: text2 });
    const ask = (text2) => {
      try {
        onAsk({
          target,
          example: exampleOf2(mode, text2, model, websearch),
          limit: Number(limit),
          ef: isApproximate(target) && Number(ef) || void 0
        });
        setError(void 0);
      } catch (problem) {
        setError(messageOf(problem));
      }
    };
    const tryOne = async () => {
      const text2 = mode === "Point" ? await randomId(collection, target) : stringify(randomVector(target));
      setText(text2);
      ask(text2);
    };
    y2(() => {
      if (like) ask(like);
    }, []);
    return /* @__PURE__ */ a4(Card, { children: /* @__PURE__ */ a4(
      "form",
      {
        class: "body stack",
        onSubmit: (event) => {
          event.preventDefault();
          ask(texts[mode]);
        },
        children: [
          /* @__PURE__ */ a4("div", { class: "fields search", children: [
            /* @__PURE__ */ a4(Field, { label: "Using", children: /* @__PURE__ */ a4(
              Select,
              {
                value: String(place),
                options: targets.map((it, at) => [String(at), `${vectorLabel(it.name)} (${shapeOf(it)})`]),
                onChange: (at) => setPlace(Number(at))
              }
            ) }),
            /* @__PURE__ */ a4("div", { class: "field fixed", children: [
              /* @__PURE__ */ a4("span", { children: "Search by" }),
              /* @__PURE__ */ a4(Segments, { label: "Search by", value: mode, options: modes, onChange: setMode })
            ] }),
            mode !== "Vector" && /* @__PURE__ */ a4(Field, { label: mode === "Point" ? "Id of the point" : "Words", children: /* @__PURE__ */ a4(
              Input,
              {
                value: texts[mode],
                placeholder: mode === "Point" ? "A number or a UUID" : websearch ? 'words "a phrase" -without prefix*' : model === void 0 ? "Ranked by BM25" : "A sentence or a question",
                onChange: setText
              }
            ) }),
            mode === "Text" && model !== void 0 && /* @__PURE__ */ a4(Field, { label: "Model", children: [
              /* @__PURE__ */ a4(Input, { required: true, list: "models", value: model, onChange: setModel }),
              /* @__PURE__ */ a4("datalist", { id: "models", children: models?.map((name) => /* @__PURE__ */ a4("option", { value: name }, name)) })
            ] }),
            target.kind === "text" && /* @__PURE__ */ a4(Field, { label: "Match", children: /* @__PURE__ */ a4(Select, { value: match, options: MATCHES, onChange: setMatch }) }),
            /* @__PURE__ */ a4(Field, { label: "Limit", children: /* @__PURE__ */ a4(NumberInput, { required: true, value: limit, max: Math.min(1e3, limits.results), onChange: setLimit }) }),
            isApproximate(target) && /* @__PURE__ */ a4(Field, { label: "hnsw_ef", children: /* @__PURE__ */ a4(NumberInput, { value: ef, max: limits.ef, placeholder: "default", onChange: setEf }) })
          ] }),
          mode === "Vector" && /* @__PURE__ */ a4(
            Editor,
            {
              label: "Vector",
              rows: 3,
              value: texts.Vector,
              placeholder: target.kind === "sparse" ? '{"indices": [7, 42], "values": [0.5, 2]}' : target.kind === "multi" ? "[[0.1, 0.2, \u2026], [0.3, 0.4, \u2026]]" : "[0.1, 0.2, \u2026]",
              onChange: setText
            }
          ),
          /* @__PURE__ */ a4(Notice, { children: error }),
          /* @__PURE__ */ a4("div", { class: "row", children: [
            /* @__PURE__ */ a4(FilterBar, { collection }),
            mode !== "Text" && /* @__PURE__ */ a4(Button, { onClick: tryOne, children: mode === "Point" ? "Random point" : "Random vector" }),
            /* @__PURE__ */ a4(Button, { submits: true, kind: "primary", icon: "search", isBusy, children: "Search" })
          ] })
        ]
      }
    ) });
  }

  // pages/search/plan.tsx
  function QueryPlan({ collection: { name, path, info }, body }) {
    const blocked = lack("readAll", name);
    const plan = useLoad(
      async (signal) => blocked ? void 0 : call("POST", `${path}/inspect/query${timeoutOf(info)}`, body, signal),
      [body]
    );
    return /* @__PURE__ */ a4(Card, { title: "Plan", tools: /* @__PURE__ */ a4("span", { class: "muted", children: "Open a step for its details." }), children: blocked ? /* @__PURE__ */ a4(Notice, { tone: "plain", children: blocked }) : /* @__PURE__ */ a4(Await, { of: plan, rows: 5, children: (answer) => answer && /* @__PURE__ */ a4(Spans, { root: answer.spans }) }) });
  }

  // pages/indexes/payload.tsx
  var TYPES = ["keyword", "integer", "float", "bool", "datetime", "uuid", "geo", "text"];
  function NewIndexDialog({ collection }) {
    const [field, setField] = s2(""), [type, setType] = s2("keyword"), [scoring, setScoring] = s2(false);
    const exists = Object.hasOwn(collection.info.payload_schema, field);
    const create = async () => {
      await call("PUT", `${collection.path}/index?wait=true`, {
        field_name: field,
        field_schema: type === "text" ? { type, scoring } : type
      });
      toast("The index is created.");
      collection.reload();
    };
    return /* @__PURE__ */ a4(FormDialog, { title: "New payload index", verb: exists ? "Replace" : "Create", isDangerous: exists, onSubmit: create, children: [
      /* @__PURE__ */ a4("div", { class: "fields", children: [
        /* @__PURE__ */ a4(Field, { label: "Field", children: /* @__PURE__ */ a4(Input, { required: true, value: field, placeholder: "author.name", onChange: setField }) }),
        /* @__PURE__ */ a4(Field, { label: "Type", children: /* @__PURE__ */ a4(Select, { value: type, options: TYPES, onChange: setType }) })
      ] }),
      type === "text" && /* @__PURE__ */ a4(Check, { checked: scoring, onChange: setScoring, children: "Also rank by BM25" }),
      /* @__PURE__ */ a4("p", { class: "muted", children: "Updates of the collection wait while the index is built." }),
      exists && /* @__PURE__ */ a4(Notice, { tone: "warn", children: "This field has an index. The new one replaces it." })
    ] });
  }
  var NewIndexButton = ({ collection }) => /* @__PURE__ */ a4(
    Button,
    {
      icon: "plus",
      blocked: lack("write", collection.name),
      onClick: () => open(/* @__PURE__ */ a4(NewIndexDialog, { collection })),
      children: "Payload index"
    }
  );
  function DropIndexButton({ collection, field }) {
    if (collection.info.attached_table) return null;
    const drop = () => confirm({
      title: "Drop the index?",
      verb: "Drop",
      text: /* @__PURE__ */ a4($, { children: [
        "Filters on ",
        /* @__PURE__ */ a4(Quoted, { children: field }),
        " will read every point, and strict mode may refuse them."
      ] }),
      action: async () => {
        await call("DELETE", `${collection.path}/index/${encodeURIComponent(field)}?wait=true`);
        toast("The index is dropped.");
        collection.reload();
      }
    });
    return /* @__PURE__ */ a4(Button, { icon: "trash", blocked: lack("write", collection.name), onClick: drop, children: "Drop the index" });
  }

  // pages/indexes/list.tsx
  var STATES2 = [
    ["failed", "bad", "Failed"],
    ["invalid", "bad", "Invalid"],
    ["missing", "bad", "Missing"],
    ["building", "warn", "Building"],
    ["queued", "warn", "Queued"],
    ["none", "plain", "No index"],
    ["ready", "good", "Ready"]
  ];
  var WORN_ERROR_RATIO = 2;
  function copiesByIndex(replicas) {
    const groups = /* @__PURE__ */ new Map(), isCluster = new Set(replicas.map((replica) => replica.peer_id)).size > 1;
    for (const { shard_id, peer_id, indexes } of replicas)
      for (const index of indexes) {
        const key = `${index.kind} ${index.name}`, copy3 = { ...index, place: `Shard ${shard_id}${isCluster ? ` on peer ${peer_id}` : ""}` };
        if (!groups.get(key)?.push(copy3)) groups.set(key, [copy3]);
      }
    return groups;
  }
  function Replica({ copy: copy3, deep }) {
    const figures = Object.entries(deep?.stats ?? {}).filter(([, value]) => value !== null);
    return /* @__PURE__ */ a4("div", { class: "stack tight", children: [
      /* @__PURE__ */ a4("p", { children: [
        /* @__PURE__ */ a4("b", { children: copy3.place }),
        " ",
        /* @__PURE__ */ a4("span", { class: "muted", children: [
          copy3.state,
          copy3.bytes !== null && `, ${bytes(copy3.bytes)}`,
          copy3.progress && `, ${copy3.progress.phase}`
        ] })
      ] }),
      /* @__PURE__ */ a4(Notice, { children: copy3.error }),
      Number(deep?.stats?.error_ratio) > WORN_ERROR_RATIO && /* @__PURE__ */ a4(Notice, { tone: "warn", children: "The codes no longer fit the data well. Measure the recall, and rebuild the index if it is low." }),
      copy3.definition && /* @__PURE__ */ a4(Code, { children: copy3.definition }),
      figures.length > 0 && /* @__PURE__ */ a4(
        Facts,
        {
          of: figures.map(([name, value]) => [name, typeof value === "number" ? rounded(value) : preview(value)])
        }
      )
    ] });
  }
  function Index({ collection, copies, deep }) {
    const [{ kind, name, method }] = copies, [state, tone, label] = STATES2.find(([state2]) => copies.some((copy3) => copy3.state === state2)) ?? [
      "none",
      "plain",
      "Unknown"
    ];
    const total2 = sum(copies.map((copy3) => copy3.progress?.total)), share = total2 > 0 ? sum(copies.map((copy3) => copy3.progress?.done)) / total2 : void 0;
    const [isChosen, setChosen] = s2(), isOpen = isChosen ?? Boolean(deep?.some((copy3) => copy3.stats));
    const isIdle = state === "ready" && copies.every((copy3) => copy3.is_searched === false);
    const what = kind === "payload" ? `${collection.info.payload_schema[name]?.data_type ?? "payload"} filter` : kind === "bm25" ? "BM25 ranking" : [kind, method].filter(Boolean).join(", ");
    return /* @__PURE__ */ a4("details", { class: "index", open: isOpen, onToggle: (event) => setChosen(event.currentTarget.open), children: [
      /* @__PURE__ */ a4("summary", { children: [
        /* @__PURE__ */ a4("span", { class: "strong line", children: /* @__PURE__ */ a4(Name, { children: vectorLabel(name) }) }),
        /* @__PURE__ */ a4("span", { class: "muted wide name", children: what }),
        /* @__PURE__ */ a4("span", { children: isIdle ? /* @__PURE__ */ a4(Badge, { children: "Not needed yet" }) : /* @__PURE__ */ a4(Badge, { tone, children: [
          label,
          share !== void 0 && ` ${percent(share)}`
        ] }) }),
        /* @__PURE__ */ a4("span", { class: "number", children: bytes(sum(copies.map((copy3) => copy3.bytes))) }),
        /* @__PURE__ */ a4("span", { class: "number muted wide", children: copies[0].pending_rows !== null && `${count(sum(copies.map((copy3) => copy3.pending_rows)))} pending` }),
        /* @__PURE__ */ a4("span", { class: "number muted wide", children: plural(sum(copies.map((copy3) => copy3.scans)), "scan") }),
        state === "building" && /* @__PURE__ */ a4(Meter, { share, label: "Progress of the build" })
      ] }),
      /* @__PURE__ */ a4("div", { class: "body stack", children: [
        isIdle && /* @__PURE__ */ a4("p", { class: "muted", children: "Searches compare all vectors while the shards are below the indexing threshold." }),
        isOpen && copies.map((copy3) => /* @__PURE__ */ a4(Replica, { copy: copy3, deep: deep?.find(({ place }) => place === copy3.place) }, copy3.place)),
        kind === "payload" && /* @__PURE__ */ a4("div", { class: "row", children: /* @__PURE__ */ a4(DropIndexButton, { collection, field: name }) })
      ] })
    ] });
  }
  function IndexList({
    collection,
    replicas,
    stats = []
  }) {
    const groups = [...copiesByIndex(replicas)], deep = copiesByIndex(stats);
    if (groups.length === 0)
      return /* @__PURE__ */ a4(Empty, { icon: "indexes", title: "No indexes", text: "Create a payload index for each field that you filter by." });
    return /* @__PURE__ */ a4($, { children: groups.map(([key, copies]) => /* @__PURE__ */ a4(Index, { collection, copies, deep: deep.get(key) }, key)) });
  }

  // pages/indexes/curve.tsx
  var distinct = (values) => [...new Set(values)].sort((a5, b4) => a5 - b4);
  var placeOf = (value, from, to) => `${from === to ? 50 : 100 * (value - from) / (to - from)}%`;
  function RecallCurve({
    recall: { curve, hnsw_ef, expected_recall },
    target
  }) {
    const limits = distinct(curve.map((point) => point.limit)), efs = curve.map((point) => point.hnsw_ef).concat(hnsw_ef ?? []), [left, right] = [Math.min(...efs), Math.max(...efs)], bottom = Math.floor(10 * Math.min(0.9, target, ...curve.map((point) => point.recall))) / 10;
    const x4 = (ef) => placeOf(Math.log(ef), Math.log(left), Math.log(right)), y5 = (recall) => placeOf(recall, 1, bottom);
    const ticks2 = Array.from({ length: Math.floor(Math.log2(right / left)) + 1 }, (_6, step) => left * 2 ** step);
    return /* @__PURE__ */ a4("figure", { class: "curve", children: [
      /* @__PURE__ */ a4("svg", { role: "img", "aria-label": "Recall against hnsw_ef", children: [
        [0, 1, 2, 3, 4, 5].map((step) => bottom + (1 - bottom) * step / 5).map((recall) => /* @__PURE__ */ a4("g", { class: "grid", children: [
          /* @__PURE__ */ a4("line", { x2: "100%", y1: y5(recall), y2: y5(recall) }),
          /* @__PURE__ */ a4("text", { x: -10, y: y5(recall), dy: 4, "text-anchor": "end", children: percent(recall) })
        ] }, recall)),
        ticks2.map((ef) => /* @__PURE__ */ a4("text", { x: x4(ef), y: "100%", dy: 18, "text-anchor": "middle", children: ef }, ef)),
        /* @__PURE__ */ a4("text", { x: "50%", y: "100%", dy: 34, "text-anchor": "middle", children: "hnsw_ef" }),
        /* @__PURE__ */ a4("line", { class: "target", x2: "100%", y1: y5(target), y2: y5(target) }),
        limits.map((limit) => /* @__PURE__ */ a4("g", { "data-limit": limit, children: curve.filter((point) => point.limit === limit).map((point, place, points2) => {
          const next = points2[place + 1] ?? point;
          return /* @__PURE__ */ a4("g", { children: [
            /* @__PURE__ */ a4("title", { children: `${percent(point.recall)} at hnsw_ef ${point.hnsw_ef}` }),
            /* @__PURE__ */ a4("line", { x1: x4(point.hnsw_ef), y1: y5(point.recall), x2: x4(next.hnsw_ef), y2: y5(next.recall) }),
            /* @__PURE__ */ a4("circle", { cx: x4(point.hnsw_ef), cy: y5(point.recall), r: 3 })
          ] }, point.hnsw_ef);
        }) }, limit)),
        hnsw_ef !== null && /* @__PURE__ */ a4("circle", { class: "default", cx: x4(hnsw_ef), cy: y5(expected_recall), r: 6 })
      ] }),
      /* @__PURE__ */ a4("figcaption", { children: [
        limits.map((limit) => /* @__PURE__ */ a4("span", { children: [
          /* @__PURE__ */ a4("b", { "data-limit": limit, children: "\u25CF" }),
          " limit ",
          limit
        ] }, limit)),
        /* @__PURE__ */ a4("span", { children: "- - target" }),
        hnsw_ef !== null && /* @__PURE__ */ a4("span", { children: "\u25CB default search" })
      ] })
    ] });
  }

  // pages/indexes/recall.tsx
  var EFS = [16, 32, 64, 128, 256];
  var ENOUGH = 0.95;
  var TOLERANCE = 0.01;
  var targetOf = (recall) => recall.target_recall ?? ENOUGH;
  var shortfallOf = (recall) => targetOf(recall) - recall.expected_recall;
  function Expected({ indexes }) {
    const measured = indexes.flatMap(({ shard_id, recall }) => recall ? { ...recall, shard_id } : []), [worst] = measured.sort((a5, b4) => shortfallOf(b4) - shortfallOf(a5));
    if (indexes[0]?.kind !== "dense") return null;
    if (!worst)
      return /* @__PURE__ */ a4("p", { class: "muted", children: "The index has no curve yet. A shard measures it when it has 10,000 points and is searched." });
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(Notice, { tone: "warn", children: shortfallOf(worst) > TOLERANCE && `The index falls short of ${percent(targetOf(worst))}. Raise its m and ef_construct.` }),
      /* @__PURE__ */ a4(RecallCurve, { recall: worst, target: targetOf(worst) }),
      /* @__PURE__ */ a4("p", { children: [
        worst.hnsw_ef === null ? "A default search is exact." : `A default search uses hnsw_ef ${worst.hnsw_ef} and finds ${percent(worst.expected_recall)} of the 10 nearest points.`,
        " ",
        /* @__PURE__ */ a4("span", { class: "muted", children: [
          "The figures are means for queries like the points, measured on ",
          new Date(worst.measured_at).toLocaleString(),
          ".",
          worst.stale && " Many points have changed since then.",
          indexes.length > 1 && ` Shard ${worst.shard_id} is shown, because it has the lowest recall.`
        ] })
      ] })
    ] });
  }
  function Gauges({ measured: { sample, limit, recall } }) {
    if (recall.every((step) => step.recall === null)) return /* @__PURE__ */ a4("p", { class: "muted", children: "No point has this vector." });
    const enough = recall.find((step) => Number(step.recall) >= ENOUGH);
    return /* @__PURE__ */ a4($, { children: [
      recall.map(({ hnsw_ef, recall: recall2 }) => /* @__PURE__ */ a4("div", { class: "gauge", children: [
        /* @__PURE__ */ a4("span", { children: [
          "hnsw_ef ",
          hnsw_ef
        ] }),
        /* @__PURE__ */ a4(Meter, { share: recall2 ?? 0, tone: Number(recall2) >= ENOUGH ? "good" : "warn", label: `Recall at ${hnsw_ef}` }),
        /* @__PURE__ */ a4("b", { class: "number", children: percent(recall2 ?? 0) })
      ] }, hnsw_ef)),
      /* @__PURE__ */ a4("p", { class: "muted", children: [
        "These are means of ",
        sample,
        " searches for ",
        limit,
        " neighbours.",
        " ",
        enough ? `The lowest hnsw_ef that reaches ${percent(ENOUGH)} is ${enough.hnsw_ef}.` : `None reaches ${percent(ENOUGH)}. Raise hnsw_ef further, or the index's m.`
      ] })
    ] });
  }
  function Recall({
    collection: { name, path, info },
    replicas = []
  }) {
    const names = vectorsOf(info).filter(({ kind }) => kind !== "sparse").map((vector) => vector.name), limits = limitsOf(info);
    const [using, setUsing] = s2(names[0] ?? ""), [measured, setMeasured] = s2({}), action = useAction();
    if (names.length === 0) return null;
    const measure = () => action.run(async (signal) => {
      const request = {
        using,
        limit: Math.min(10, limits.results),
        hnsw_ef: [...new Set(EFS.map((ef) => Math.min(ef, limits.ef)))]
      };
      setMeasured({
        ...measured,
        [using]: await call("POST", `${path}/inspect/recall${timeoutOf(info, 300)}`, request, signal)
      });
    });
    const blocked = lack("write", name) ?? (limits.allowsExact ? void 0 : "Strict mode forbids the exact searches that this needs.");
    const shown = Object.hasOwn(measured, using) && measured[using], exactness = whyExact(info, replicas, using);
    const tools = /* @__PURE__ */ a4($, { children: [
      names.length > 1 && /* @__PURE__ */ a4(
        Select,
        {
          label: "Vector",
          value: using,
          options: names.map((it) => [it, vectorLabel(it)]),
          onChange: setUsing
        }
      ),
      /* @__PURE__ */ a4(Button, { icon: "play", blocked, isBusy: action.isBusy, onClick: measure, children: "Measure" })
    ] });
    return /* @__PURE__ */ a4(Card, { title: "Recall", tools, children: /* @__PURE__ */ a4("div", { class: "body stack", children: [
      /* @__PURE__ */ a4(Notice, { children: action.error }),
      exactness ? /* @__PURE__ */ a4("p", { children: exactness }) : /* @__PURE__ */ a4(Expected, { indexes: vectorIndexes(replicas, using) }),
      shown ? /* @__PURE__ */ a4(Gauges, { measured: shown }) : /* @__PURE__ */ a4("p", { class: "muted", children: "Measure compares the index with exact searches now. On a large collection this takes minutes." })
    ] }) });
  }

  // pages/indexes/page.tsx
  var indexesOf = ({ replicas }) => replicas.flatMap((replica) => replica.indexes);
  var isBuilding = (health) => indexesOf(health).some(({ state }) => state === "building" || state === "queued");
  function Totals({ health }) {
    const indexes = health ? indexesOf(health) : [], ofPayloads = indexes.filter(({ kind }) => kind === "payload" || kind === "bm25");
    const payloadBytes = sum(ofPayloads.map((index) => index.bytes));
    return /* @__PURE__ */ a4("div", { class: "stats", children: [
      /* @__PURE__ */ a4(Stat, { label: "Tables", note: "points and payloads", children: health && bytes(sum(health.replicas.map((replica) => replica.table_bytes))) }),
      /* @__PURE__ */ a4(Stat, { label: "Vector indexes", note: "of all replicas", children: health && bytes(sum(indexes.map((index) => index.bytes)) - payloadBytes) }),
      /* @__PURE__ */ a4(Stat, { label: "Payload indexes", note: "of all replicas", children: health && bytes(payloadBytes) }),
      /* @__PURE__ */ a4(Stat, { label: "Pending rows", note: "to merge, over all indexes", children: health && count(sum(indexes.map((index) => index.pending_rows))) })
    ] });
  }
  function Absences({ replicas }) {
    const errors = replicas.flatMap(({ error }) => error ?? []);
    return /* @__PURE__ */ a4(Notice, { tone: "warn", children: errors.length > 0 && `${plural(errors.length, "replica is", "replicas are")} left out: ${[...new Set(errors)].join("; ")}.` });
  }
  function AnyPlan({ collection }) {
    const [vector] = vectorsOf(collection.info), action = useAction(), [body, setBody] = s2();
    const [typed, setText] = s2();
    const example = useLoad(async () => {
      const query2 = vector && await randomId(collection, vector).then(parseId, () => randomVector(vector));
      return pretty({ query: query2, using: vector?.name || void 0, limit: Math.min(10, limitsOf(collection.info).results) });
    }, []);
    const text2 = typed ?? example.data ?? "";
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(Card, { title: "Explain a query", tools: /* @__PURE__ */ a4("span", { class: "muted", children: "Any body of points/query" }), children: /* @__PURE__ */ a4(
        "form",
        {
          class: "body stack",
          onSubmit: (event) => {
            event.preventDefault();
            action.run(() => setBody(parseObject(text2, "A query")));
          },
          children: [
            /* @__PURE__ */ a4(Editor, { label: "Query", rows: 4, value: text2, onChange: setText }),
            /* @__PURE__ */ a4(Notice, { children: action.error }),
            /* @__PURE__ */ a4("div", { class: "row", children: /* @__PURE__ */ a4(Button, { submits: true, icon: "play", disabled: !text2, children: "Explain" }) })
          ]
        }
      ) }),
      body && /* @__PURE__ */ a4(QueryPlan, { collection, body })
    ] });
  }
  function Indexes({ collection }) {
    const { path, info } = collection, deep = useAction(), [stats, setStats] = s2();
    const health = useLoad(
      (signal) => get(`${path}/inspect/indexes`, signal),
      [Object.keys(info.payload_schema).join()],
      (data) => isBuilding(data) ? 2e3 : 0
    );
    const readAll = () => deep.run(
      async (signal) => setStats((await get(`${path}/inspect/indexes${timeoutOf(info, 600)}&full=true`, signal)).replicas)
    );
    const tools = /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(
        Button,
        {
          icon: "refresh",
          label: "Refresh",
          onClick: () => {
            setStats(void 0);
            health.reload();
            collection.reload();
          }
        }
      ),
      /* @__PURE__ */ a4(Button, { isBusy: deep.isBusy, onClick: readAll, children: "Read statistics" }),
      !info.attached_table && /* @__PURE__ */ a4(NewIndexButton, { collection })
    ] });
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(Totals, { health: health.data }),
      /* @__PURE__ */ a4(Card, { title: "Indexes", tools, children: [
        /* @__PURE__ */ a4(Notice, { children: deep.error }),
        health.data && /* @__PURE__ */ a4(Absences, { replicas: health.data.replicas }),
        /* @__PURE__ */ a4(Await, { of: health, rows: targetsOf(info).length + Object.keys(info.payload_schema).length, children: ({ replicas }) => /* @__PURE__ */ a4(IndexList, { collection, replicas, stats }) })
      ] }),
      /* @__PURE__ */ a4(Recall, { collection, replicas: health.data?.replicas }),
      /* @__PURE__ */ a4(AnyPlan, { collection }),
      /* @__PURE__ */ a4(Card, { children: /* @__PURE__ */ a4("details", { class: "fold", children: [
        /* @__PURE__ */ a4("summary", { children: "Configuration" }),
        /* @__PURE__ */ a4(Code, { children: pretty(info.config) })
      ] }) })
    ] });
  }

  // pages/points/columns.tsx
  function useColumns(collection) {
    const text2 = A2(() => stored("localStorage", `columns.${collection}`), [collection]);
    const choose = (keys) => {
      text2.value = keys.length > 0 ? JSON.stringify(keys) : "";
    };
    return [text2.value ? JSON.parse(text2.value) : void 0, choose];
  }
  function keysOf(points2) {
    const ranks = /* @__PURE__ */ new Map();
    for (const [key] of points2.flatMap((point) => leavesOf(point.payload)))
      ranks.set(key, (ranks.get(key) ?? (isMainKey(key) ? 0.5 : 0)) + 1);
    return [...ranks].sort((a5, b4) => b4[1] - a5[1]).map(([key]) => key);
  }
  async function sampleKeys({ path, info }, signal) {
    const { result } = await read(
      `${path}/points/scroll${timeoutOf(info)}`,
      { ...scope(), limit: Math.min(10, limitsOf(info).results) },
      signal
    );
    return keysOf(result.points);
  }
  function ColumnDialog({ collection, known, chosen, onChoose }) {
    const [keys, setKeys] = s2(chosen ?? known.slice(0, 6));
    const others = useLoad(async (signal) => chosen ? sampleKeys(collection, signal) : [], []);
    const all = [.../* @__PURE__ */ new Set([...chosen ?? [], ...known, ...others.data ?? []])];
    return /* @__PURE__ */ a4(FormDialog, { title: "Columns", verb: "Show", onSubmit: () => onChoose(keys), children: [
      /* @__PURE__ */ a4("p", { class: "muted", children: all.length > 0 ? "Only the chosen keys are loaded. With none, the table chooses." : "These points have no payloads." }),
      all.slice(0, 500).map((key) => /* @__PURE__ */ a4(
        Check,
        {
          checked: keys.includes(key),
          onChange: (isOn) => setKeys(isOn ? [...keys, key] : keys.filter((other) => other !== key)),
          children: labelOf(key)
        },
        key
      ))
    ] });
  }

  // pages/map/canvas.tsx
  var WHOLE = { zoom: 1, x: 0, y: 0 };
  var MARGIN = 52;
  var REACH = 14;
  function centred(places) {
    const [toX, toY] = [0, 1].map((axis) => {
      const values = places.map((place) => place[axis] ?? 0), least = Math.min(...values), span = Math.max(...values) - least;
      return (place) => span > 0 ? ((place[axis] ?? 0) - least) / span - 0.5 : 0;
    });
    return places.map((place) => ({ x: toX?.(place) ?? 0, y: toY?.(place) ?? 0 }));
  }
  function Canvas({ places, groups, labelOf: labelOf2, onOpen }) {
    const canvas = _2(null), dragged = _2(0);
    const [size, setSize] = s2({ width: 0, height: 0 }), [view, setView] = s2(WHOLE), [chosen, setChosen] = s2();
    const unit = A2(() => centred(places), [places]), visible = A2(() => groups.flatMap((group) => group.members), [groups]);
    const spot = (place) => ({
      x: size.width / 2 + view.x + (unit[place]?.x ?? 0) * (size.width - 2 * MARGIN) * view.zoom,
      y: size.height / 2 + view.y + (unit[place]?.y ?? 0) * (size.height - 2 * MARGIN) * view.zoom
    });
    y2(() => {
      const observer = new ResizeObserver(
        ([entry]) => entry && setSize({ width: entry.contentRect.width, height: entry.contentRect.height })
      );
      if (canvas.current) observer.observe(canvas.current);
      return () => observer.disconnect();
    }, []);
    y2(() => {
      const pen = canvas.current?.getContext("2d");
      if (!pen) return;
      Object.assign(pen.canvas, { width: size.width * devicePixelRatio, height: size.height * devicePixelRatio });
      pen.scale(devicePixelRatio, devicePixelRatio);
      pen.globalAlpha = 0.8;
      const radius = Math.min(7, Math.max(2, Math.sqrt(size.width * view.zoom / unit.length) * 3.5));
      for (const group of [...groups].reverse()) {
        pen.fillStyle = colour(group.colour);
        for (const { x: x4, y: y5 } of group.members.map(spot)) {
          pen.beginPath();
          pen.arc(x4, y5, radius, 0, 2 * Math.PI);
          pen.fill();
        }
      }
    }, [unit, groups, size, view, theme.value]);
    const nearest = ({ offsetX, offsetY }) => {
      const distances = visible.map(spot).map(({ x: x4, y: y5 }) => Math.hypot(x4 - offsetX, y5 - offsetY)), least = Math.min(...distances);
      return least <= REACH ? visible[distances.indexOf(least)] : void 0;
    };
    const zoomBy = (factor, x4 = 0, y5 = 0) => setView((old) => {
      const zoom = Math.min(60, Math.max(1, old.zoom * factor)), step = zoom / old.zoom;
      return zoom === 1 ? WHOLE : { zoom, x: x4 + (old.x - x4) * step, y: y5 + (old.y - y5) * step };
    });
    const move = (event) => {
      if (!event.buttons) return setChosen(nearest(event));
      dragged.current += Math.abs(event.movementX) + Math.abs(event.movementY);
      setView((old) => ({ ...old, x: old.x + event.movementX, y: old.y + event.movementY }));
    };
    const click = (event) => {
      const place = nearest(event);
      if (place !== void 0 && dragged.current < 5) onOpen(place);
    };
    const wheel = (event) => {
      event.preventDefault();
      zoomBy(event.deltaY < 0 ? 1.2 : 1 / 1.2, event.offsetX - size.width / 2, event.offsetY - size.height / 2);
    };
    const steer = (event) => {
      const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key], order = [...visible].sort((a5, b4) => spot(a5).x - spot(b4).x);
      if (step) setChosen(order.at((order.indexOf(chosen ?? -1) + step) % order.length));
      if (event.key === "Enter" && chosen !== void 0) {
        event.preventDefault();
        onOpen(chosen);
      }
    };
    const mark = chosen === void 0 ? void 0 : spot(chosen);
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(
        "canvas",
        {
          ref: canvas,
          tabIndex: 0,
          class: mark ? "over" : "",
          "aria-label": "Map of the points. The left and right arrows choose one, and Enter opens it.",
          onPointerDown: () => {
            dragged.current = 0;
          },
          onPointerMove: move,
          onPointerLeave: () => setChosen(void 0),
          onClick: click,
          onWheel: wheel,
          onKeyDown: steer
        }
      ),
      mark && chosen !== void 0 && /* @__PURE__ */ a4(
        "div",
        {
          class: `mark ${mark.x > size.width / 2 ? "flipped" : ""}`,
          style: { left: `${mark.x}px`, top: `${mark.y}px` },
          children: /* @__PURE__ */ a4("output", { children: labelOf2(chosen) })
        }
      ),
      /* @__PURE__ */ a4("div", { class: "zoom", children: [
        /* @__PURE__ */ a4(Button, { icon: "plus", label: "Zoom in", onClick: () => zoomBy(1.5) }),
        /* @__PURE__ */ a4(Button, { icon: "minus", label: "Zoom out", onClick: () => zoomBy(1 / 1.5) }),
        /* @__PURE__ */ a4(Button, { icon: "fit", label: "Show all", onClick: () => setView(WHOLE) })
      ] })
    ] });
  }

  // pages/map/colours.ts
  var HUES = 8;
  var SHADES = 5;
  function byRange(numbers) {
    const sorted = [...numbers].sort((a5, b4) => a5[1] - b4[1]), size = Math.ceil(sorted.length / SHADES);
    return Array.from({ length: SHADES }, (_6, shade) => {
      const part = sorted.slice(shade * size, (shade + 1) * size), ends = [part[0], part.at(-1)].map((end) => end?.[1] ?? 0);
      return {
        label: ends.map((end) => (end < 0 ? "\u2212" : "") + rounded(Math.abs(end))).join(" to "),
        colour: `shade-${shade + 1}`,
        members: part.map(([place]) => place)
      };
    });
  }
  function groupsOf(values) {
    const present = values.map((value, place) => [place, Array.isArray(value) ? value[0] : value]).filter(([, value]) => value !== void 0 && value !== null);
    const byLabel = /* @__PURE__ */ new Map();
    for (const [place, value] of present) {
      const label = preview(value, 60);
      if (!byLabel.get(label)?.push(place)) byLabel.set(label, [place]);
    }
    const groups = byLabel.size > HUES && present.every(([, value]) => isNumber(value)) ? byRange(present.map(([place, value]) => [place, Number(value)])) : [...byLabel].sort((a5, b4) => b4[1].length - a5[1].length).slice(0, HUES).map(([label, members2], hue) => ({ label, members: members2, colour: `hue-${hue + 1}` }));
    const grouped2 = new Set(groups.flatMap((group) => group.members));
    const rest = {
      label: grouped2.size < present.length ? "Other values" : "No value",
      colour: "faint",
      members: [...values.keys()].filter((place) => !grouped2.has(place))
    };
    return [...groups, rest].filter((group) => group.members.length > 0);
  }

  // pages/map/axes.ts
  var ROUNDS = 12;
  function dot(a5, b4) {
    let total2 = 0;
    for (let i4 = 0; i4 < a5.length; i4++) total2 += (a5[i4] ?? 0) * (b4[i4] ?? 0);
    return total2;
  }
  function addScaled(to, factor, row) {
    for (let i4 = 0; i4 < to.length; i4++) to[i4] = (to[i4] ?? 0) + factor * (row[i4] ?? 0);
  }
  function strongestAxis(rows, size) {
    let axis = Array.from({ length: size }, (_6, i4) => Math.sin(i4 + 1));
    for (let round2 = 0; round2 < ROUNDS; round2++) {
      const next = new Array(size).fill(0);
      for (const row of rows) addScaled(next, dot(row, axis), row);
      const length = Math.sqrt(dot(next, next)) || 1;
      axis = next.map((value) => value / length);
    }
    return axis;
  }
  function meanOf(rows) {
    const mean = new Array(rows[0]?.length ?? 0).fill(0);
    for (const row of rows) addScaled(mean, 1 / rows.length, row);
    return mean;
  }
  function principalPlaces(vectors) {
    const mean = meanOf(vectors), rows = vectors.map((vector) => vector.map((value, i4) => value - (mean[i4] ?? 0)));
    const first = strongestAxis(rows, mean.length);
    const xs = rows.map((row) => {
      const x4 = dot(row, first);
      addScaled(row, -x4, first);
      return x4;
    });
    const second = strongestAxis(rows, mean.length);
    return rows.map((row, place) => [xs[place] ?? 0, dot(row, second)]);
  }

  // pages/map/sample.ts
  var NEIGHBOURS = 14;
  var LEAST_NEIGHBOURS = 5;
  var LEAST_POINTS = 20;
  var BATCH = 500;
  var FOLDED_SIZE = 64;
  function neighboursOf({ ids, offsets_row, offsets_col, scores }, width, isDistance) {
    const best = scores.reduce((most, score) => Math.max(most, score), -Infinity);
    const indices = ids.map((_6, own) => [own]), distances = ids.map(() => [0]);
    offsets_row.forEach((row, at) => {
      const score = scores[at] ?? 0;
      indices[row]?.push(offsets_col[at] ?? row);
      distances[row]?.push((isDistance ? score : best - score) + 1e-6);
    });
    const fill = (row, value) => [...row, ...new Array(Math.max(0, width - row.length)).fill(value)];
    return {
      indices: indices.map((row) => fill(row, -1)),
      distances: distances.map((row) => fill(row, 2 * Math.max(...row)))
    };
  }
  async function loadSample({ path, info }, target, size, signal) {
    const most = limitsOf(info).results, sample = Math.min(size, most), limit = Math.min(NEIGHBOURS, Math.floor(most / sample));
    const matrix = await call(
      "POST",
      `${path}/points/search/matrix/offsets${timeoutOf(info, 60)}`,
      { ...scope(), using: target.name, sample, limit },
      signal
    );
    const isDistance = "params" in target && ["Euclid", "Manhattan"].includes(target.params.distance);
    const suitsUmap = limit >= LEAST_NEIGHBOURS && matrix.ids.length >= LEAST_POINTS;
    return { target, ids: matrix.ids, neighbours: suitsUmap ? neighboursOf(matrix, limit + 1, isDistance) : void 0 };
  }
  async function loadPoints({ path, info }, ids, parts, signal) {
    const found = /* @__PURE__ */ new Map(), batch = Math.min(BATCH, limitsOf(info).results);
    for (let start = 0; start < ids.length; start += batch) {
      const { result } = await read(
        `${path}/points`,
        { ids: ids.slice(start, start + batch), shard_key: scope().shard_key, ...parts },
        signal
      );
      for (const point of result) found.set(String(point.id), point);
    }
    return ids.map((id) => found.get(String(id)) ?? { id });
  }
  function denseOf(vector, size) {
    const list = listOf(vector), folded = new Array(size).fill(0);
    if (!isObject(vector))
      return Array.isArray(list[0]) ? meanOf(list.map((row) => listOf(row).map(Number))) : list.length > 0 ? list.map(Number) : folded;
    listOf(vector.indices).forEach((index, at) => {
      const place = Number(index) % size;
      folded[place] = (folded[place] ?? 0) + Number(listOf(vector.values)[at]);
    });
    return folded;
  }
  async function loadVectors(collection, { target, ids }, signal) {
    const points2 = await loadPoints(collection, ids, { with_payload: false, with_vector: [target.name] }, signal);
    return points2.map(
      (point) => denseOf(namedVectors(point.vector)[target.name], "params" in target ? target.params.size : FOLDED_SIZE)
    );
  }

  // pages/map/placement.ts
  var MOST_NUMBERS = 5e5;
  function usePlacement(collection, sample) {
    const [state, setState] = s2({});
    y2(() => {
      if (!sample || sample.ids.length === 0) return;
      const control = new AbortController(), { target, ids } = sample;
      const update = (next) => control.signal.aborted || setState((old) => ({ ...next(old.sample === sample ? old : {}), sample }));
      const showAxes = async (isFinal) => {
        try {
          const places = principalPlaces(await loadVectors(collection, sample, control.signal));
          update((old) => old.done === 1 ? old : { places, method: "principal axes", done: isFinal ? 1 : old.done });
        } catch (error) {
          if (isFinal) update(() => ({ error: messageOf(error), done: 1 }));
        }
      };
      const worker = sample.neighbours && typeof Worker === "function" ? new Worker("map.js") : void 0;
      if (worker) {
        worker.onmessage = ({ data }) => update(
          (old) => data.done < 1 && old.method === "principal axes" ? { ...old, done: data.done } : { ...data, method: "UMAP" }
        );
        worker.onerror = () => showAxes(true);
        worker.postMessage(sample.neighbours);
      }
      if (!worker || target.kind === "dense" && target.params.size * ids.length <= MOST_NUMBERS) showAxes(!worker);
      return () => {
        control.abort();
        worker?.terminate();
      };
    }, [sample]);
    return state.sample === sample ? state : {};
  }

  // pages/map/page.tsx
  var SIZES = [500, 1e3, 3e3].map((size) => [String(size), `${count(size)} points`]);
  function Legend({ groups, hidden, onToggle }) {
    return /* @__PURE__ */ a4("div", { class: "row legend grow", children: groups.map((group) => /* @__PURE__ */ a4("button", { type: "button", "aria-pressed": !hidden.includes(group), onClick: () => onToggle(group), children: [
      /* @__PURE__ */ a4("i", { class: "dot", style: { color: `var(--${group.colour})` } }),
      /* @__PURE__ */ a4(Name, { children: group.label }),
      /* @__PURE__ */ a4("small", { children: count(group.members.length) })
    ] }, group.colour)) });
  }
  function SampleMap({ collection, vectors }) {
    const [using, setUsing] = s2(vectors[0].name), [size, setSize] = s2("1000"), [chosenKey, setKey] = s2(), [hidden, setHidden] = s2([]);
    const target = vectors.find(({ name }) => name === using) ?? vectors[0], within = stringify(scope());
    const sample = useLoad((signal) => loadSample(collection, target, Number(size), signal), [using, size, within]), ids = sample.data?.ids;
    const keys = (useLoad((signal) => sampleKeys(collection, signal), [within]).data ?? []).filter(pathOfKey);
    const key = chosenKey ?? keys.find((it) => collection.info.payload_schema[pathOfKey(it) ?? it]?.data_type === "keyword") ?? "";
    const values = useLoad(
      async (signal) => ids && key ? { ids, key, points: await loadPoints(collection, ids, { with_payload: [pathOfKey(key)] }, signal) } : void 0,
      [ids, key]
    );
    const coloured2 = values.data?.ids === ids ? values.data : void 0, valueOfPoint = (place) => coloured2 && valueAt(coloured2.points[place]?.payload, coloured2.key);
    const groups = A2(
      () => coloured2 ? groupsOf(coloured2.points.map((_6, place) => valueOfPoint(place))) : [{ label: "All", colour: "hue-1", members: [...(ids ?? []).keys()] }],
      [coloured2, ids]
    );
    const shown = A2(() => groups.filter((group) => !hidden.includes(group)), [groups, hidden]);
    const { places, done, method, error } = usePlacement(collection, sample.data);
    const problem = sample.error ?? error ?? values.error, isWorking = !problem && (sample.isLoading || ids?.length !== 0 && done !== 1);
    const tools = /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(FilterBar, { collection }),
      vectors.length > 1 && /* @__PURE__ */ a4(
        Select,
        {
          label: "Vector",
          value: using,
          options: vectors.map(({ name }) => [name, vectorLabel(name)]),
          onChange: setUsing
        }
      ),
      /* @__PURE__ */ a4(
        Select,
        {
          label: "Colour",
          value: key,
          options: [["", "One colour"], ...keys.map((it) => [it, `Colour by ${labelOf(it)}`])],
          onChange: setKey
        }
      ),
      /* @__PURE__ */ a4(Select, { label: "Size of the sample", value: size, options: SIZES, onChange: setSize }),
      /* @__PURE__ */ a4(Button, { icon: "refresh", label: "Take another sample", onClick: sample.reload })
    ] });
    const pointAt = (place) => coloured2?.points[place] ?? { id: ids?.[place] ?? 0 };
    return /* @__PURE__ */ a4(Card, { tools, children: [
      /* @__PURE__ */ a4("div", { class: "map", "aria-busy": isWorking, children: [
        isWorking && /* @__PURE__ */ a4(Meter, { share: sample.isLoading ? void 0 : done, label: "Progress of the map" }),
        problem ? /* @__PURE__ */ a4(Notice, { retry: sample.reload, children: problem }) : ids?.length === 0 ? /* @__PURE__ */ a4(
          Empty,
          {
            icon: "map",
            title: "Too few points for a map",
            text: "A map needs two points that have this vector and pass the filter."
          }
        ) : places ? /* @__PURE__ */ a4(
          Canvas,
          {
            places,
            groups: shown,
            labelOf: (place) => [String(pointAt(place).id), preview(valueOfPoint(place), 60)].filter(Boolean).join(" \xB7 "),
            onOpen: (place) => go(pointLink({ id: pointAt(place).id }))
          }
        ) : /* @__PURE__ */ a4(Empty, { icon: "map", title: "Finding neighbours", text: "Points that are similar will lie close together." })
      ] }),
      /* @__PURE__ */ a4("footer", { children: [
        /* @__PURE__ */ a4(
          Legend,
          {
            groups: coloured2 ? groups : [],
            hidden,
            onToggle: (group) => setHidden(hidden.includes(group) ? hidden.filter((it) => it !== group) : [...hidden, group])
          }
        ),
        /* @__PURE__ */ a4("span", { class: "muted", children: ids && method && `${plural(ids.length, "point")}, placed by ${method}` })
      ] })
    ] });
  }
  function MapPage({ collection }) {
    const [first, ...others] = vectorsOf(collection.info);
    if (!first)
      return /* @__PURE__ */ a4(Card, { children: /* @__PURE__ */ a4(
        Empty,
        {
          icon: "map",
          title: "This collection has no vectors",
          text: "A map places points by their vectors. Look at the payloads under Points."
        }
      ) });
    return /* @__PURE__ */ a4(SampleMap, { collection, vectors: [first, ...others] });
  }

  // pages/points/facets.tsx
  var COUNTABLE = ["keyword", "integer", "bool", "uuid"];
  var OPEN_UP_TO_POINTS = 2e5;
  var OPEN_FIELDS = 3;
  function Values({ collection: { path, info }, field }) {
    const request = { ...scope(), key: field, limit: Math.min(8, limitsOf(info).results) };
    const { data, error } = useLoad(
      (signal) => call("POST", `${path}/facet${timeoutOf(info)}`, request, signal),
      [stringify(request), pointChanges.value]
    );
    if (error)
      return /* @__PURE__ */ a4("details", { children: [
        /* @__PURE__ */ a4("summary", { class: "muted", children: "Could not be counted" }),
        /* @__PURE__ */ a4("p", { class: "muted", children: error })
      ] });
    if (!data) return /* @__PURE__ */ a4(Skeleton, { rows: 2 });
    const hits = data.hits.filter((hit) => hit.count > 0), most = hits[0]?.count;
    if (!most) return /* @__PURE__ */ a4("p", { class: "muted", children: "No values." });
    return /* @__PURE__ */ a4($, { children: hits.map((hit) => /* @__PURE__ */ a4(
      "button",
      {
        type: "button",
        style: { "--share": `${100 * hit.count / most}%` },
        onClick: (event) => addCondition(event.shiftKey ? "must_not" : "must", { key: field, match: { value: hit.value } }),
        children: [
          /* @__PURE__ */ a4(Name, { children: preview(hit.value) }),
          /* @__PURE__ */ a4("small", { children: count(hit.count) })
        ]
      },
      stringify(hit.value)
    )) });
  }
  function Facet({ collection, field, startsOpen }) {
    const [isOpen, setOpen] = s2(startsOpen);
    return /* @__PURE__ */ a4("details", { class: "facet", open: isOpen, onToggle: (event) => setOpen(event.currentTarget.open), children: [
      /* @__PURE__ */ a4("summary", { children: /* @__PURE__ */ a4(Name, { children: field }) }),
      isOpen && /* @__PURE__ */ a4(Values, { collection, field })
    ] });
  }
  function Facets({ collection }) {
    const { payload_schema, points_count } = collection.info;
    const fields = Object.keys(payload_schema).filter(
      (field) => COUNTABLE.includes(payload_schema[field]?.data_type ?? "")
    );
    if (fields.length === 0) return null;
    return /* @__PURE__ */ a4(Card, { title: "Values", children: fields.map((field, place) => /* @__PURE__ */ a4(
      Facet,
      {
        collection,
        field,
        startsOpen: place < OPEN_FIELDS && points_count <= OPEN_UP_TO_POINTS
      },
      field
    )) });
  }

  // pages/points/scroll.ts
  var FRESH_MS = 1e4;
  function useScroll({ path, info }, request, offset) {
    const ahead = _2(void 0);
    const keyOf2 = (start) => stringify({ request, start, changes: pointChanges.value });
    const fetchPage = async (start, signal) => (await read(`${path}/points/scroll${timeoutOf(info)}`, { ...request, offset: start }, signal)).result;
    const loaded = useLoad(
      async (signal) => {
        const early = ahead.current, isUsable = early?.key === keyOf2(offset) && performance.now() - early.time < FRESH_MS;
        return isUsable && await early.page || fetchPage(offset, signal);
      },
      [keyOf2(offset)]
    );
    y2(() => {
      const next = loaded.data?.next_page_offset ?? void 0;
      if (offset === void 0 || next === void 0) return;
      ahead.current = { key: keyOf2(next), time: performance.now(), page: fetchPage(next).catch(() => void 0) };
    }, [loaded.data]);
    return loaded;
  }

  // pages/points/table.tsx
  function cell({ path, type, align }, value) {
    const condition = path && equals(path, value, type), text2 = preview(value, 100);
    if (!condition)
      return /* @__PURE__ */ a4("td", { class: align, children: /* @__PURE__ */ a4("bdi", { class: "name", children: text2 }) });
    return /* @__PURE__ */ a4("td", { class: align, children: /* @__PURE__ */ a4(
      "button",
      {
        type: "button",
        class: "value name",
        dir: "auto",
        title: "Filter by this value. Shift excludes it.",
        onClick: (event) => addCondition(event.shiftKey ? "must_not" : "must", condition),
        children: text2
      }
    ) });
  }
  function PointTable({ points: points2, columns: keys, schema, isStale }) {
    const hasShardKeys = points2[0]?.shard_key !== void 0;
    const columns = keys.map((key) => {
      const path = pathOfKey(key), sample = points2.map((point) => valueAt(point.payload, key)).find((value) => value !== void 0);
      return {
        key,
        path,
        type: path && schema[path]?.data_type,
        align: isNumber(sample) ? "number" : isMainKey(key) ? "prose" : ""
      };
    });
    const rows = A2(
      () => points2.map((point, place) => /* @__PURE__ */ a4("tr", { children: [
        /* @__PURE__ */ a4("td", { class: "id", children: /* @__PURE__ */ a4("a", { href: pointLink(point), title: String(point.id), children: shortId(point.id) }) }),
        hasShardKeys && /* @__PURE__ */ a4("td", { children: /* @__PURE__ */ a4(Name, { children: String(point.shard_key) }) }),
        columns.map((column) => cell(column, valueAt(point.payload, column.key)))
      ] }, place)),
      [points2, JSON.stringify(columns), address.value]
    );
    return /* @__PURE__ */ a4("div", { class: "scroller", "aria-busy": isStale, children: /* @__PURE__ */ a4("table", { class: "points", children: [
      /* @__PURE__ */ a4("thead", { children: /* @__PURE__ */ a4("tr", { children: [
        /* @__PURE__ */ a4("th", { children: "Id" }),
        hasShardKeys && /* @__PURE__ */ a4("th", { children: "Shard key" }),
        columns.map(({ key, align }) => /* @__PURE__ */ a4("th", { class: align, children: /* @__PURE__ */ a4(Name, { children: labelOf(key) }) }, key))
      ] }) }),
      /* @__PURE__ */ a4("tbody", { children: rows })
    ] }) });
  }

  // pages/points/page.tsx
  var pageSize = stored("localStorage", "page-size", "25");
  var COUNTED_EXACTLY = 1e5;
  function OpenById() {
    const [text2, setText] = s2("");
    const submit = (event) => {
      event.preventDefault();
      try {
        change({ point: String(parseId(text2)), of: void 0 });
      } catch (error) {
        toast(messageOf(error), "bad");
      }
    };
    return /* @__PURE__ */ a4("form", { class: "by-id", onSubmit: submit, children: /* @__PURE__ */ a4(Finder, { label: "Open an id", value: text2, onChange: setText }) });
  }
  function useOffsets(inputs) {
    const [state, setState] = s2({ inputs, offsets: [] });
    return [state.inputs === inputs ? state.offsets : [], (offsets) => setState({ inputs, offsets })];
  }
  function Total({ collection: { path, info } }) {
    const within = scope(), exact = info.points_count <= COUNTED_EXACTLY && limitsOf(info).allowsExact, isAll = !within.filter && within.shard_key === void 0;
    const total2 = useLoad(
      async (signal) => isAll ? info.points_count : (await call(
        "POST",
        `${path}/points/count${timeoutOf(info)}`,
        { ...within, exact },
        signal
      )).count,
      [stringify(within), info.points_count, pointChanges.value]
    );
    return total2.data === void 0 || total2.error ? null : /* @__PURE__ */ a4($, { children: [
      " ",
      "of ",
      exact || isAll ? "" : "about ",
      plural(total2.data, "point")
    ] });
  }
  function Points({ collection }) {
    const { name, info } = collection, within = scope(), most = limitsOf(info).results;
    const limit = Math.min(Number(pageSize.value) || 25, most);
    const [offsets, setOffsets] = useOffsets(stringify([within, limit]));
    const [chosen, choose] = useColumns(name);
    const paths = chosen?.map(pathOfKey);
    const page = useScroll(
      collection,
      { ...within, limit, with_payload: paths?.every(Boolean) ? paths : true },
      offsets.at(-1)
    );
    const seen = _2(/* @__PURE__ */ new Set());
    const keys = A2(() => {
      for (const key of keysOf(page.data?.points ?? [])) seen.current.add(key);
      return [...seen.current];
    }, [page.data]);
    const next = page.data?.next_page_offset ?? null, first = offsets.length * limit;
    const add = /* @__PURE__ */ a4(Button, { icon: "plus", blocked: lack("pointsWrite", name), onClick: () => open(/* @__PURE__ */ a4(AddDialog, { collection })), children: "Add a point" });
    const tools = /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(FilterBar, { collection, paths: keys.flatMap((key) => pathOfKey(key) ?? []) }),
      /* @__PURE__ */ a4(OpenById, {}),
      /* @__PURE__ */ a4(Button, { icon: "refresh", label: "Refresh", onClick: () => notePointChange(collection) }),
      /* @__PURE__ */ a4(
        Button,
        {
          icon: "points",
          onClick: () => open(/* @__PURE__ */ a4(ColumnDialog, { collection, known: keys, chosen, onChoose: choose })),
          children: "Columns"
        }
      ),
      add
    ] });
    return /* @__PURE__ */ a4("div", { class: "with-facets", children: [
      /* @__PURE__ */ a4(Card, { tools, children: [
        /* @__PURE__ */ a4(Await, { of: page, rows: 10, children: ({ points: points2 }) => points2.length > 0 ? /* @__PURE__ */ a4(
          PointTable,
          {
            points: points2,
            columns: chosen ?? keys.slice(0, 6),
            schema: info.payload_schema,
            isStale: page.isLoading
          }
        ) : within.filter ? /* @__PURE__ */ a4(Empty, { icon: "filter", title: "No point passes this filter", text: "Remove a condition to see more.", children: /* @__PURE__ */ a4(Button, { onClick: () => setFilter(), children: "Clear the filter" }) }) : /* @__PURE__ */ a4(
          Empty,
          {
            icon: "points",
            title: "No points here",
            text: "Add one by hand, or upsert them with any of Qdrant's clients.",
            children: add
          }
        ) }),
        page.data && !page.error && (page.data.points.length > 0 || first > 0) && /* @__PURE__ */ a4("footer", { children: [
          /* @__PURE__ */ a4("span", { class: "muted grow", children: [
            count(first + 1),
            "\u2013",
            count(first + page.data.points.length),
            /* @__PURE__ */ a4(Total, { collection })
          ] }),
          /* @__PURE__ */ a4(
            Select,
            {
              label: "Points on a page",
              value: String(limit),
              options: [...new Set([10, 25, 50, 100].map((size) => Math.min(size, most)))].map(
                (size) => [String(size), `${size} a page`]
              ),
              onChange: (size) => {
                pageSize.value = size;
              }
            }
          ),
          /* @__PURE__ */ a4(
            Button,
            {
              icon: "left",
              label: "Previous page",
              disabled: first === 0,
              onClick: () => setOffsets(offsets.slice(0, -1))
            }
          ),
          /* @__PURE__ */ a4(
            Button,
            {
              icon: "right",
              label: "Next page",
              disabled: next === null,
              onClick: () => next !== null && !page.isLoading && setOffsets([...offsets, next])
            }
          )
        ] })
      ] }),
      /* @__PURE__ */ a4(Facets, { collection })
    ] });
  }

  // snippets/request.ts
  var TEXT_MODEL = "Qdrant/bm25";
  function queryOf({ target, example }) {
    if ("id" in example) return example.id;
    if ("vector" in example) return example.vector;
    if (example.websearch) return { text: { query: example.text, websearch: example.websearch } };
    return { text: example.text, model: target.kind === "text" ? void 0 : example.model ?? TEXT_MODEL };
  }
  function efOf({ target, exact, ef, limit }, info) {
    if (exact || !("params" in target)) return 0;
    const usual = Math.max(
      target.params.hnsw_config?.ef_construct ?? info.config.hnsw_config.ef_construct,
      target.kind === "multi" ? 100 : 0
    );
    return Math.min(1e3, Math.max(limit, ef ?? usual));
  }
  var raisesEf = ({ target, exact, ef }, info) => target.kind === "dense" && !exact && !ef && limitsOf(info).mayRaiseEf;
  function bodyOf(request) {
    const { target, filter, shard_key, limit, ef, exact } = request;
    const params = exact ? { exact } : ef ? { hnsw_ef: ef } : void 0;
    return {
      query: queryOf(request),
      using: target.name || void 0,
      filter,
      shard_key,
      params,
      limit,
      with_payload: true
    };
  }

  // pages/search/example.tsx
  function ExampleText({ collection, request }) {
    const { example, shard_key } = request;
    const { data, error } = useLoad(
      async (signal) => {
        if (!("id" in example)) return "";
        const body = { ids: [example.id], shard_key, with_payload: true };
        return gist((await read(`${collection.path}/points`, body, signal)).result[0]?.payload)[0];
      },
      [request]
    );
    return /* @__PURE__ */ a4("span", { class: "example muted", children: data && !error && /* @__PURE__ */ a4(Name, { children: `Similar to: ${data}` }) });
  }

  // pages/search/recall.ts
  var keyOf = ({ id, shard_key }) => stringify([id, shard_key ?? null]);
  function compare(approximate, exact) {
    const nearest = new Set(exact.map(keyOf)), found = new Set(approximate.map(keyOf)), last = Number(exact.at(-1)?.score);
    const wrong = approximate.filter((point) => !nearest.has(keyOf(point)) && Number(point.score) !== last);
    const hits = Math.min(exact.length, approximate.length - wrong.length);
    const missed = exact.filter((point) => !found.has(keyOf(point))).slice(0, exact.length - hits);
    return { hits, recall: exact.length > 0 ? hits / exact.length : 1, wrong, missed };
  }

  // pages/search/results.tsx
  function Hits({ points: points2, marked = [], mark }) {
    if (points2.length === 0)
      return /* @__PURE__ */ a4(Empty, { icon: "search", title: "Nothing was found", text: "Loosen the filter, or try another example." });
    return /* @__PURE__ */ a4("ol", { class: "hits", children: points2.map((point, place) => {
      const [title, rest] = gist(point.payload);
      return /* @__PURE__ */ a4("li", { children: /* @__PURE__ */ a4("a", { href: pointLink(point), "data-id": String(point.id), children: [
        /* @__PURE__ */ a4("small", { class: "rank", children: place + 1 }),
        /* @__PURE__ */ a4("div", { children: [
          /* @__PURE__ */ a4("bdi", { class: "title", children: title }),
          /* @__PURE__ */ a4("small", { class: "name", children: [
            /* @__PURE__ */ a4("span", { class: "id", title: String(point.id), children: shortId(point.id) }),
            " ",
            rest
          ] })
        ] }),
        marked.includes(point) && /* @__PURE__ */ a4(Badge, { tone: "warn", children: mark }),
        /* @__PURE__ */ a4("span", { class: "score", title: String(point.score), children: Number(point.score).toPrecision(4) })
      ] }) }, pointKey(point));
    }) });
  }
  function SingleResult({ found, title }) {
    return /* @__PURE__ */ a4(Card, { title, tools: /* @__PURE__ */ a4("span", { class: "muted", children: duration(found.time) }), children: /* @__PURE__ */ a4(Hits, { points: found.result.points }) });
  }
  function Comparison({
    approximate,
    exact,
    ef,
    isRaised,
    error
  }) {
    const outcome = exact && compare(approximate.result.points, exact.result.points);
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4("div", { class: "stats", children: [
        /* @__PURE__ */ a4(
          Stat,
          {
            label: "Recall",
            note: exact && outcome && `${outcome.hits} of the ${exact.result.points.length} nearest found`,
            children: outcome && percent(outcome.recall)
          }
        ),
        /* @__PURE__ */ a4(Stat, { label: "Approximate search", note: "time in the server", children: duration(approximate.time) }),
        /* @__PURE__ */ a4(Stat, { label: "Exact search", note: "time in the server", children: exact && duration(exact.time) }),
        /* @__PURE__ */ a4(Stat, { label: "hnsw_ef", note: isRaised ? "or more, if the recall needs it" : "more finds more, and takes longer", children: ef })
      ] }),
      /* @__PURE__ */ a4("div", { class: "pair", children: [
        /* @__PURE__ */ a4(Card, { title: "Approximate", children: /* @__PURE__ */ a4(Hits, { points: approximate.result.points, marked: outcome?.wrong, mark: "too far" }) }),
        /* @__PURE__ */ a4(Card, { title: "Exact", children: exact ? /* @__PURE__ */ a4(Hits, { points: exact.result.points, marked: outcome?.missed, mark: "missed" }) : error ? /* @__PURE__ */ a4(Notice, { children: error }) : /* @__PURE__ */ a4(Skeleton, { rows: 8 }) })
      ] })
    ] });
  }

  // snippets/python.ts
  var WORDS2 = /* @__PURE__ */ new Map([
    [true, "True"],
    [false, "False"],
    [null, "None"]
  ]);
  var literal = (value) => stringify(value, (scalar) => WORDS2.get(scalar) ?? stringify(scalar));
  function queryOf2({ target, example }) {
    if ("id" in example) return literal(example.id);
    if ("vector" in example)
      return isObject(example.vector) ? `models.SparseVector(**${literal(example.vector)})` : literal(example.vector);
    const text2 = literal(example.text);
    return target.kind === "text" ? `models.TextQuery(text=${text2})` : `models.Document(text=${text2}, model=${literal(example.model ?? TEXT_MODEL)})`;
  }
  function plainRequest(url, collection, request, hasKey) {
    return [
      ...hasKey ? ["import os", ""] : [],
      "import httpx",
      "",
      "# The method query_points of Qdrant's client lacks the option websearch.",
      "response = httpx.post(",
      `    ${literal(`${url}${pathOf(collection)}/points/query`)},`,
      ...hasKey ? ['    headers={"api-key": os.environ["QDRANT_API_KEY"]},'] : [],
      `    json=${literal(bodyOf(request))},`,
      ")",
      'for point in response.raise_for_status().json()["result"]["points"]:',
      '    print(point["id"], point["score"], point["payload"])'
    ].join("\n");
  }
  function python(url, collection, request, hasKey) {
    if ("text" in request.example && request.example.websearch) return plainRequest(url, collection, request, hasKey);
    const { target, example, filter, shard_key, limit, ef, exact } = request, { origin, pathname, port } = new URL(url);
    const connection = [
      `url=${literal(origin)}`,
      !port && "port=None",
      pathname !== "/" && `prefix=${literal(pathname.slice(1))}`,
      hasKey && 'api_key=os.environ["QDRANT_API_KEY"]',
      "text" in example && target.kind !== "text" && "cloud_inference=True"
    ];
    const parameters = [
      `collection_name=${literal(collection)}`,
      `query=${queryOf2(request)}`,
      target.name && `using=${literal(target.name)}`,
      filter && `query_filter=models.Filter(**${literal(filter)})`,
      shard_key !== void 0 && `shard_key_selector=${literal(shard_key)}`,
      exact ? "search_params=models.SearchParams(exact=True)" : ef && `search_params=models.SearchParams(hnsw_ef=${ef})`,
      `limit=${limit}`
    ];
    return [
      ...hasKey ? ["import os", ""] : [],
      "from qdrant_client import QdrantClient, models",
      "",
      `client = QdrantClient(${connection.filter(Boolean).join(", ")})`,
      "result = client.query_points(",
      ...parameters.filter(Boolean).map((parameter2) => `    ${parameter2},`),
      ")",
      "for point in result.points:",
      "    print(point.id, point.score, point.payload)"
    ].join("\n");
  }

  // snippets/sql_names.ts
  var storedForm = (text2) => text2.replaceAll("\uFDD1", "\uFDD1\uFDD1").replaceAll("\uFDD0", "\uFDD1\uFDD2").replaceAll("\0", "\uFDD0");
  var quoted2 = (text2) => `'${text2.replaceAll("'", "''")}'`;
  var literal2 = (text2) => quoted2(storedForm(text2));
  var jsonLiteral = (value) => quoted2(stringify(value, (scalar) => stringify(typeof scalar === "string" ? storedForm(scalar) : scalar)));
  var identifier = (name) => `"${name.replaceAll('"', '""')}"`;
  function sipHash(octets) {
    let [a5, b4, c4, d4] = [0x736f6d6570736575n, 0x646f72616e646f6dn, 0x6c7967656e657261n, 0x7465646279746573n];
    const wrap = (word) => BigInt.asUintN(64, word);
    const turn = (word, bits) => wrap(word << bits) | word >> 64n - bits;
    const rounds = (times) => {
      for (let round2 = 0; round2 < times; round2++) {
        [a5, c4] = [wrap(a5 + b4), wrap(c4 + d4)];
        [a5, b4, d4] = [turn(a5, 32n), turn(b4, 13n) ^ a5, turn(d4, 16n) ^ c4];
        [a5, c4] = [wrap(a5 + d4), wrap(c4 + b4)];
        [b4, c4, d4] = [turn(b4, 17n) ^ c4, turn(c4, 32n), turn(d4, 21n) ^ a5];
      }
    };
    const padded = new Uint8Array((octets.length | 7) + 1);
    padded.set(octets);
    padded[padded.length - 1] = octets.length;
    for (let at = 0; at < padded.length; at += 8) {
      const word = new DataView(padded.buffer).getBigUint64(at, true);
      d4 ^= word;
      rounds(2);
      a5 ^= word;
    }
    c4 ^= 0xffn;
    rounds(4);
    return a5 ^ b4 ^ c4 ^ d4;
  }
  function bounded(name) {
    const octets = new TextEncoder().encode(name);
    if (octets.length <= 63) return name;
    const start = new TextDecoder().decode(octets.slice(0, 52), { stream: true });
    return `${start}~${BigInt.asUintN(40, sipHash(octets)).toString(16).padStart(10, "0")}`;
  }
  var viewOf = (collection) => `qdrant.${identifier(bounded(collection))}`;
  function columnOf(vector, vectors) {
    const isTaken = ["id", "version", "payload"].includes(vector) || vector === "vector" && vectors.includes("");
    return identifier(isTaken ? `vector ${vector}` : bounded(vector || "vector"));
  }

  // snippets/sql_filter.ts
  var CLAUSES = ["must", "should", "must_not", "min_should"];
  var isFilter = (node) => CLAUSES.some((clause) => clause in node);
  function leavesOf2(node) {
    if (!isObject(node)) return [];
    if (!isFilter(node)) return [node];
    const optional = isObject(node.min_should) ? node.min_should.conditions : null;
    return [node.must, node.should, node.must_not, optional].flatMap(listOf).flatMap(leavesOf2);
  }
  function payloadMatch(filter, { schema }) {
    const leaves = leavesOf2(filter), keys = leaves.map((leaf) => [leaf.is_empty, leaf.is_null].find(isObject)?.key ?? leaf.key);
    const isTested = (path) => keys.includes(path) || leaves.some((leaf) => leaf.nested);
    const types = Object.entries(schema).filter(([path]) => isTested(path)).map(([path, index]) => [path, index.params ? { ...index.params, scoring: void 0 } : index.data_type]);
    return `payload_match(payload, ${jsonLiteral(filter)}${types.length > 0 ? `, ${jsonLiteral(Object.fromEntries(types))}` : ""})`;
  }
  function conditionSql(node, columns) {
    if (!isObject(node)) return "true";
    if (leavesOf2(node).every((leaf) => !("has_id" in leaf || "has_vector" in leaf || "slice" in leaf)))
      return payloadMatch(isFilter(node) ? node : { must: [node] }, columns);
    if (Array.isArray(node.has_id))
      return node.has_id.length > 0 ? `id IN (${node.has_id.map((id) => literal2(String(id))).join(", ")})` : "false";
    if (typeof node.has_vector === "string") return `${columns.columnOf(node.has_vector)} IS NOT NULL`;
    if (isObject(node.slice)) return `point_slice(id, ${Number(node.slice.total)}) = ${Number(node.slice.index)}`;
    const each = (clause) => listOf(clause).map((condition) => conditionSql(condition, columns));
    const parts = [...each(node.must), ...each(node.must_not).map((part) => `NOT (${part})`)];
    if (listOf(node.should).length > 0) parts.push(`(${each(node.should).join(" OR ")})`);
    if (isObject(node.min_should))
      parts.push(
        `${[0, ...each(node.min_should.conditions).map((part) => `(${part})::int`)].join(" + ")} >= ${Number(node.min_should.min_count)}`
      );
    return `(${parts.join(" AND ") || "true"})`;
  }

  // snippets/sql.ts
  var MOST_DIMENSIONS = 16e3;
  function denseRanking({ target, example }, { distance, datatype = "float32" }, { column, stored: stored2 }) {
    const isBytes = datatype === "uint8", isUnit = distance === "Cosine" && !isBytes;
    const rowOf = (row) => listOf(row).map((value) => isBytes ? Math.min(255, Math.max(0, Math.trunc(Number(value)))) : Number(value));
    const unit = (row) => {
      const length = Math.hypot(...row) || 1;
      return row.map((value) => value / length);
    };
    const given = listOf("vector" in example ? example.vector : null);
    const rows = (Array.isArray(given[0]) ? given : [given]).map(rowOf);
    const type = ["float16", "uint8", "turbo4"].includes(datatype) ? "halfvec" : "vector";
    const single = jsonLiteral(rows[0]) + (datatype === "turbo4" && !isUnit ? "" : `::${type}`);
    const query2 = stored2 ?? (target.kind === "multi" ? `${jsonLiteral(isUnit ? rows.map(unit) : rows)}::multivec` : isUnit ? `l2_normalize(${single})` : single);
    const operator = { Cosine: isUnit ? "<#>" : "<=>", Dot: "<#>", Euclid: "<->", Manhattan: "<+>" }[distance];
    const measure = `${column} ${operator} ${query2}`, best = target.kind === "multi" ? `multivec_rows(${query2})` : "1";
    const score = operator === "<#>" ? `-(${measure})` : operator === "<=>" ? `${best} - (${measure})` : measure;
    return { distance: measure, score, condition: `${column} IS NOT NULL` };
  }
  function sparseLiteral(vector) {
    const { indices, values } = isObject(vector) ? vector : { indices: null, values: null }, weights = listOf(values);
    return `'{${listOf(indices).map((index, place) => `${Number(index) + 1}:${Number(weights[place])}`).join(",")}}/4294967296'::sparsevec`;
  }
  function sparseRanking({ example }, hasIdf, { view, column, stored: stored2 }) {
    const query2 = "vector" in example ? sparseLiteral(example.vector) : "text" in example ? `bm25_query(${literal2(example.text)})` : stored2;
    const distance = `${column} <#> ${hasIdf ? `(SELECT sparsevec_corpus_idf(${column}, ${query2}) FROM ${view})` : query2}`;
    return { distance, score: `-(${distance})`, condition: `${column} && ${query2}` };
  }
  function textRanking({ target, example }, info, { view }) {
    const { nested, scoring: _6, ...tokens } = info.payload_schema[target.name]?.params ?? {};
    const texts = nested ? `payload_texts(payload, ${literal2(target.name)}, ${literal2(String(nested))})` : `payload_text(payload, ${literal2(target.name)})`;
    const query2 = `plain_textquery(${literal2("text" in example ? example.text : "")}, ${jsonLiteral(tokens)})`;
    const distance = `${texts} <#> (SELECT textquery_corpus(${texts}, ${query2}) FROM ${view})`;
    return { distance, score: `-(${distance})`, condition: `${texts} @@ ${query2}` };
  }
  function sqlObstacle({ target, example, shard_key }) {
    if ("text" in example && example.model)
      return "SQL cannot call the model. Search by a point or a vector to get a statement.";
    if ("text" in example && example.websearch)
      return 'Phrases, prefixes and typos need the index of each shard. Match "Plain words" to get a statement.';
    if (shard_key !== void 0)
      return "The view of a collection has no shard keys. Choose all shard keys to get a statement.";
    return "params" in target && target.params.size > MOST_DIMENSIONS ? "Vectors of more than 16,000 dimensions are stored in pieces, which no single operator compares." : void 0;
  }
  function sql(collection, info, request) {
    const { target, example, filter, limit, exact } = request, names = vectorsOf(info).map(({ name }) => name);
    const view = viewOf(collection), column = columnOf(target.name, names), id = "id" in example ? literal2(String(example.id)) : void 0;
    const operands = { view, column, stored: id && `(SELECT ${column} FROM ${view} WHERE id = ${id} LIMIT 1)` };
    const ranking = target.kind === "text" ? textRanking(request, info, operands) : target.kind === "sparse" ? sparseRanking(request, target.hasIdf, operands) : denseRanking(request, target.params, operands);
    const columns = {
      schema: info.payload_schema,
      columnOf: (vector) => names.includes(vector) ? columnOf(vector, names) : "NULL"
    };
    const conditions = [ranking.condition, id && `id <> ${id}`, filter && conditionSql(filter, columns)].filter(Boolean);
    const ef = efOf(request, info);
    const ties = ef ? "" : ranking.score === ranking.distance ? ", id" : ", id DESC";
    return [
      exact && "-- coalesce() keeps the planner from using the approximate index.",
      ef && (target.kind === "multi" ? `SET inverted.candidates = ${10 * ef};` : `SET hnsw.ef_search = ${ef};`),
      raisesEf(request, info) && "SET hnsw.raise_ef_search = on;",
      `SELECT id, ${ranking.score} AS score, payload`,
      `FROM ${view}`,
      `WHERE ${conditions.join("\n  AND ")}`,
      `ORDER BY ${exact ? `coalesce(${ranking.distance}, 0)` : ranking.distance}${ties}`,
      `LIMIT ${limit};`
    ].filter(Boolean).join("\n");
  }

  // pages/search/snippets.tsx
  var language = stored("localStorage", "language", "curl");
  function Sql({ collection: { realName, info }, request }) {
    const obstacle = info.attached_table ? `This collection is your table ${info.attached_table}. The plan of the search shows its statement.` : sqlObstacle(request), { target } = request;
    if (obstacle) return /* @__PURE__ */ a4(Notice, { tone: "plain", children: obstacle });
    const usesStatistics = target.kind === "text" || target.kind === "sparse" && target.hasIdf;
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(Code, { children: sql(realName, info, request) }),
      /* @__PURE__ */ a4("p", { class: "muted", children: [
        "Run it with psql in the server's database. In a cluster, BM25 needs a peer with all shards.",
        usesStatistics && " It reads all points for the frequencies of words. The API uses each shard's own, so with several shards the scores differ."
      ] })
    ] });
  }
  function Snippets({ collection, request }) {
    const hasKey = Boolean(apiKey.value);
    const code = () => language.value === "Python" ? python(apiRoot, collection.name, request, hasKey) : curl("POST", `${apiRoot}${collection.path}/points/query`, pretty(bodyOf(request)), hasKey);
    return /* @__PURE__ */ a4(
      Card,
      {
        title: "The same search in code",
        tools: /* @__PURE__ */ a4(
          Segments,
          {
            label: "Language",
            value: language.value,
            options: ["curl", "Python", "SQL"],
            onChange: (chosen) => {
              language.value = chosen;
            }
          }
        ),
        children: /* @__PURE__ */ a4("div", { class: "body stack", children: language.value === "SQL" ? /* @__PURE__ */ a4(Sql, { collection, request }) : /* @__PURE__ */ a4($, { children: [
          /* @__PURE__ */ a4(Code, { children: code() }),
          hasKey && /* @__PURE__ */ a4("p", { class: "muted", children: "Put your key into the variable QDRANT_API_KEY." })
        ] }) })
      }
    );
  }

  // pages/search/page.tsx
  var WAYS = [
    ["both", "Approximate and exact"],
    ["approximate", "Approximate only"],
    ["exact", "Exact only"]
  ];
  function Searcher({ collection, first }) {
    const [question, setQuestion] = s2();
    const [wanted, setWay] = s2("both"), [view, setView] = s2("Results");
    const health = useLoad(
      async (signal) => collection.info.attached_table ? void 0 : await get(
        `${collection.path}/inspect/indexes${timeoutOf(collection.info, 5)}`,
        signal
      ),
      []
    );
    const exactness = (target) => isApproximate(target) && whyExact(collection.info, health.data?.replicas ?? [], target.name), usesIndex = (target) => isApproximate(target) && !exactness(target);
    const hasChoice = question !== void 0 && usesIndex(question.target), { allowsExact } = limitsOf(collection.info);
    const way = hasChoice && allowsExact ? wanted : "approximate";
    const request = A2(
      () => question && { ...question, ...scope(), exact: way === "exact" },
      [question, way, stringify(scope())]
    );
    const body = A2(() => request && bodyOf(request), [request]);
    const run = (search, signal) => read(`${collection.path}/points/query${timeoutOf(collection.info)}`, bodyOf(search), signal);
    const main = useLoad(
      async (signal) => request && { request, way, found: await run(request, signal) },
      [request, pointChanges.value]
    );
    const second = useLoad(
      async (signal) => main.data?.way === "both" ? { beside: main.data, found: await run({ ...main.data.request, exact: true }, signal) } : void 0,
      [main.data]
    );
    const exact = second.data?.beside === main.data ? second.data?.found : void 0;
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(
        SearchForm,
        {
          collection,
          first,
          isBusy: Boolean(question) && main.isLoading,
          onAsk: setQuestion
        }
      ),
      !request ? /* @__PURE__ */ a4(Card, { children: /* @__PURE__ */ a4(
        Empty,
        {
          icon: "search",
          title: "Search, and see what the index finds",
          text: "Enter an example above, or take a random point. You get the results beside the exact ones, the plan, and the code."
        }
      ) }) : /* @__PURE__ */ a4($, { children: [
        /* @__PURE__ */ a4("div", { class: "row", children: [
          /* @__PURE__ */ a4(Segments, { label: "View", value: view, options: ["Results", "Plan", "Code"], onChange: setView }),
          /* @__PURE__ */ a4(ExampleText, { collection, request }),
          exactness(request.target) && /* @__PURE__ */ a4("span", { class: "muted", children: exactness(request.target) }),
          hasChoice && (allowsExact ? /* @__PURE__ */ a4(Select, { label: "Way of searching", value: way, options: WAYS, onChange: setWay }) : /* @__PURE__ */ a4("span", { class: "muted", children: "Strict mode forbids exact searches, so there is no recall." }))
        ] }),
        view === "Results" && /* @__PURE__ */ a4(Await, { of: main, rows: 8, children: (answer) => answer && (answer.way === "both" ? /* @__PURE__ */ a4(
          Comparison,
          {
            approximate: answer.found,
            exact,
            ef: efOf(answer.request, collection.info),
            isRaised: raisesEf(answer.request, collection.info),
            error: second.error
          }
        ) : /* @__PURE__ */ a4(
          SingleResult,
          {
            found: answer.found,
            title: answer.way === "approximate" && usesIndex(answer.request.target) ? "Approximate" : "Exact"
          }
        )) }),
        view === "Plan" && /* @__PURE__ */ a4(QueryPlan, { collection, body }),
        view === "Code" && /* @__PURE__ */ a4(Snippets, { collection, request })
      ] })
    ] });
  }
  function Search({ collection }) {
    const [first] = targetsOf(collection.info), { like, using } = address.value.parameters;
    if (!first)
      return /* @__PURE__ */ a4(Card, { children: /* @__PURE__ */ a4(
        Empty,
        {
          icon: "search",
          title: "This collection has no vectors",
          text: "Filter it under Points. To rank it by words, create a text index with BM25 under Indexes."
        }
      ) });
    return /* @__PURE__ */ a4(Searcher, { collection, first }, `${like} ${using}`);
  }

  // pages/settings/memory.tsx
  var partsOf = (report) => [
    ["Total", report.total],
    ...[...report.vectors, ...report.sparse_vectors].flatMap(({ name, storage, index }) => [
      [`Vectors: ${vectorLabel(name)}`, storage],
      [`Vector index: ${vectorLabel(name)}`, index]
    ]),
    ["Payloads", report.payload],
    ...report.payload_index.map(({ name, index }) => [`Payload index: ${name}`, index]),
    ["Index of ids", report.other.id_tracker],
    ["Row headers and free space", report.other.table_overhead]
  ];
  function Memory({ collection }) {
    const report = useLoad((signal) => get(`${collection.path}/memory`, signal), [collection.info]);
    const row = ([name, usage]) => /* @__PURE__ */ a4("tr", { children: [
      /* @__PURE__ */ a4("td", { class: "main", children: /* @__PURE__ */ a4(Name, { children: name }) }),
      /* @__PURE__ */ a4("td", { class: "number", children: bytes(usage.disk_bytes) }),
      /* @__PURE__ */ a4("td", { class: "number", children: bytes(usage.ram_bytes) }),
      /* @__PURE__ */ a4("td", { class: "number wide", children: bytes(usage.cached_bytes) })
    ] }, name);
    return /* @__PURE__ */ a4(Card, { title: "Memory", tools: /* @__PURE__ */ a4("span", { class: "muted", children: "of this node's shards" }), children: /* @__PURE__ */ a4(Await, { of: report, children: (data) => /* @__PURE__ */ a4(Table, { heads: ["Part", ">On disk", ">In memory", "~>Cached"], children: partsOf(data).map(row) }) }) });
  }

  // pages/settings/page.tsx
  var GROUPS = [
    ["Vectors and shards", "params", { params: { write_consistency_factor: 1 } }],
    ["Vector index", "hnsw_config", { hnsw_config: { m: 32 } }],
    ["Quantization", "quantization_config", { quantization_config: { scalar: { type: "int8" } } }],
    ["Optimizer", "optimizer_config", { optimizers_config: { indexing_threshold: 1e4 } }],
    ["Strict mode", "strict_mode_config", { strict_mode_config: { enabled: true, max_query_limit: 100 } }],
    ["Metadata", "metadata", { metadata: { owner: "search team" } }]
  ];
  function ChangeDialog({ collection, example }) {
    const [text2, setText] = s2(pretty(example));
    const save2 = async () => {
      await call("PATCH", collection.path, parseObject(text2, "A change"));
      toast("The settings are saved.");
      collection.reload();
    };
    return /* @__PURE__ */ a4(FormDialog, { title: "Change settings", verb: "Save", onSubmit: save2, children: [
      /* @__PURE__ */ a4("p", { class: "muted", children: "Edit this example. Other settings stay as they are. A change of an index builds it again." }),
      /* @__PURE__ */ a4(Editor, { label: "Change", value: text2, onChange: setText })
    ] });
  }
  function Settings({ collection }) {
    const card = ([title, member, example]) => {
      const group = collection.info.config[member];
      const facts2 = leavesOf(isObject(group) ? group : {}).filter(([, value]) => value !== null);
      const change3 = () => open(/* @__PURE__ */ a4(ChangeDialog, { collection, example }));
      return /* @__PURE__ */ a4(
        Card,
        {
          title,
          tools: /* @__PURE__ */ a4(Button, { kind: "quiet", icon: "edit", label: `Change: ${title}`, blocked: lack("manage"), onClick: change3 }),
          children: /* @__PURE__ */ a4("div", { class: "body", children: facts2.length > 0 ? /* @__PURE__ */ a4(Facts, { of: facts2.map(([key, value]) => [labelOf(key), preview(value)]) }) : /* @__PURE__ */ a4("p", { class: "muted", children: "Not set" }) })
        },
        member
      );
    };
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4("div", { class: "pair", children: GROUPS.map(card) }),
      /* @__PURE__ */ a4(Memory, { collection })
    ] });
  }

  // pages/snapshots/upload.tsx
  function TransferMeter({ done, total: total2, after }) {
    const isSent = total2 > 0 && done >= total2;
    return /* @__PURE__ */ a4("div", { class: "stack tight", children: [
      /* @__PURE__ */ a4(Meter, { label: "Progress", share: isSent || !total2 ? void 0 : done / total2 }),
      /* @__PURE__ */ a4("small", { children: isSent ? after : `${bytes(done)} of ${bytes(total2)}` })
    ] });
  }
  async function loadTargets(signal) {
    const [names, { aliases }] = await Promise.all([
      collectionNames(signal),
      get("/aliases", signal)
    ]);
    return new Map([
      ...names.map((name) => [name, name]),
      ...aliases.map((alias) => [alias.alias_name, alias.collection_name])
    ]);
  }
  function send(path, file, setSent, signal) {
    const form = new FormData();
    form.append("snapshot", file);
    setSent({ done: 0, total: file.size });
    return transfer(path, form, (done, total2) => setSent({ done, total: total2 }), signal).finally(() => setSent(void 0));
  }
  function BackupDialog() {
    const [file, setFile] = s2(), [hasAgreed, setAgreed] = s2(false), [sent, setSent] = s2();
    const upload = async (signal) => {
      if (!file) return;
      await send("/cluster/snapshots/upload", file, setSent, signal);
      toast("The backup is restored.");
      if (!signal.aborted) go("#/collections");
    };
    return /* @__PURE__ */ a4(
      FormDialog,
      {
        title: "Restore a backup",
        verb: "Restore",
        stops: sent && sent.done < sent.total,
        isDangerous: true,
        disabled: !file || !hasAgreed,
        onSubmit: upload,
        children: [
          /* @__PURE__ */ a4(Field, { label: "Backup file", children: /* @__PURE__ */ a4("input", { type: "file", onChange: (event) => setFile(event.currentTarget.files?.[0]) }) }),
          /* @__PURE__ */ a4(Check, { checked: hasAgreed, onChange: setAgreed, children: "Replace the points of every collection that is in the backup. This cannot be undone." }),
          sent && /* @__PURE__ */ a4(TransferMeter, { ...sent, after: "The peers are loading the points and building their indexes." })
        ]
      }
    );
  }
  var BackupUploadButton = () => /* @__PURE__ */ a4(Button, { icon: "upload", blocked: lack("manage"), onClick: () => open(/* @__PURE__ */ a4(BackupDialog, {})), children: "Restore from a file" });
  function UploadDialog({ into, onDone }) {
    const [file, setFile] = s2(), [typed, setTyped] = s2(into), [agreed, setAgreed] = s2(), [sent, setSent] = s2();
    const name = typed ?? file?.name.replace(/(-\d+-\d{4}(-\d\d){5})?\.snapshot$/, "") ?? "";
    const names = useLoad(loadTargets, []), replaced = names.data?.get(name), exists = replaced !== void 0;
    const upload = async (signal) => {
      if (!file) return;
      await send(`${pathOf(name)}/snapshots/upload?priority=snapshot`, file, setSent, signal);
      toast("The collection is recovered.");
      onDone?.();
      if (!signal.aborted) go(collectionLink(name));
    };
    return /* @__PURE__ */ a4(
      FormDialog,
      {
        title: "Upload a snapshot",
        verb: "Upload",
        stops: sent && sent.done < sent.total,
        isDangerous: exists,
        disabled: !file || !names.data || exists && agreed !== name,
        onSubmit: upload,
        children: [
          /* @__PURE__ */ a4(Field, { label: "Snapshot file", hint: "Of a collection, from Qdrant 1.14 or later, or from vecextd.", children: /* @__PURE__ */ a4("input", { type: "file", onChange: (event) => setFile(event.currentTarget.files?.[0]) }) }),
          /* @__PURE__ */ a4(Field, { label: "Collection", children: /* @__PURE__ */ a4(Input, { required: true, value: name, onChange: setTyped }) }),
          /* @__PURE__ */ a4(Notice, { retry: names.reload, children: names.error }),
          exists && /* @__PURE__ */ a4(Check, { checked: agreed === name, onChange: (isOn) => setAgreed(isOn ? name : void 0), children: [
            "Replace the points that are now in ",
            /* @__PURE__ */ a4(Quoted, { children: replaced }),
            ". This cannot be undone. Shards that the snapshot lacks stay as they are."
          ] }),
          sent && /* @__PURE__ */ a4(TransferMeter, { ...sent, after: "The server is loading the points and building their indexes. " })
        ]
      }
    );
  }
  var UploadButton = (props) => /* @__PURE__ */ a4(Button, { icon: "upload", blocked: lack("manage"), onClick: () => open(/* @__PURE__ */ a4(UploadDialog, { ...props })), children: "Upload a Qdrant snapshot" });

  // pages/snapshots/download.tsx
  var save = (href, download2) => Object.assign(document.createElement("a"), { href, download: download2 }).click();
  function DownloadDialog({ path, name, size }) {
    const [done, setDone] = s2(0), action = useAction();
    y2(() => {
      action.run(async (signal) => {
        const url = URL.createObjectURL(await transfer(path, null, setDone, signal));
        save(url, name);
        setTimeout(() => URL.revokeObjectURL(url), 6e4);
        closeDialog();
      });
    }, []);
    return /* @__PURE__ */ a4(Dialog, { title: "Downloading", onClose: closeDialog, children: /* @__PURE__ */ a4("div", { class: "body", children: action.error ? /* @__PURE__ */ a4(Notice, { children: action.error }) : /* @__PURE__ */ a4(TransferMeter, { done, total: size, after: "Saving the file." }) }) });
  }
  var download = (file) => apiKey.value ? open(/* @__PURE__ */ a4(DownloadDialog, { ...file })) : save(apiRoot + file.path, file.name);

  // pages/snapshots/list.tsx
  var askToRecover = (collection, snapshot) => confirm({
    title: "Recover from this snapshot?",
    verb: "Recover",
    word: "recover",
    text: /* @__PURE__ */ a4($, { children: [
      "This replaces the points of ",
      /* @__PURE__ */ a4(Quoted, { children: collection.name }),
      " with those of ",
      moment(snapshot.creation_time),
      ". Later changes are lost. Searches go on meanwhile. Shards that the snapshot lacks, such as those of other peers, stay as they are."
    ] }),
    action: async () => {
      await call("PUT", `${collection.path}/snapshots/recover`, {
        location: snapshot.name,
        priority: "snapshot",
        checksum: snapshot.checksum
      });
      toast("The collection is recovered.");
      collection.reload();
    }
  });
  var askToRestore = ({ name, creation_time, checksum }) => confirm({
    title: "Restore this backup?",
    verb: "Restore",
    word: "restore",
    text: `This replaces the points of every collection in it with those of ${moment(creation_time)}, and sets its aliases. Later changes are lost. Other collections stay as they are.`,
    action: async () => {
      await call("PUT", "/cluster/snapshots/recover", { location: name, checksum });
      toast("The backup is restored.");
    }
  });
  function SnapshotList({
    collection,
    title,
    about,
    children
  }) {
    const path = `${collection?.path ?? ""}/snapshots`, making = useAction();
    const [unreadable, unwritable] = collection ? [lack("readAll", collection.name), lack("write", collection.name)] : [lack("globalRead"), lack("manage")];
    const list = useLoad(
      async (signal) => unreadable ? [] : (await get(path, signal)).sort((a5, b4) => b4.creation_time.localeCompare(a5.creation_time)),
      [path]
    );
    const { shown, pager } = usePages(list.data ?? [], 20), pathTo = (name) => `${path}/${encodeURIComponent(name)}`;
    const make = () => making.run(async () => {
      await call("POST", collection ? path : "/cluster/snapshots");
      toast("The snapshot is made.");
      list.reload();
    });
    const remove = (name) => confirm({
      title: "Delete the snapshot?",
      verb: "Delete",
      text: /* @__PURE__ */ a4($, { children: [
        "This deletes the file ",
        /* @__PURE__ */ a4(Quoted, { children: name }),
        ". It cannot be undone."
      ] }),
      action: async () => {
        await call("DELETE", pathTo(name));
        toast("The snapshot is deleted.");
        list.reload();
      }
    });
    const row = (snapshot) => /* @__PURE__ */ a4("tr", { children: [
      /* @__PURE__ */ a4("td", { class: "main", children: /* @__PURE__ */ a4(Name, { children: snapshot.name }) }),
      /* @__PURE__ */ a4("td", { class: "wide muted", children: moment(snapshot.creation_time) }),
      /* @__PURE__ */ a4("td", { class: "number", children: bytes(snapshot.size) }),
      /* @__PURE__ */ a4("td", { class: "actions", children: [
        /* @__PURE__ */ a4(
          Button,
          {
            kind: "quiet",
            icon: "download",
            label: "Download",
            onClick: () => download({ ...snapshot, path: pathTo(snapshot.name) })
          }
        ),
        /* @__PURE__ */ a4(
          Button,
          {
            kind: "quiet",
            icon: "recover",
            label: collection ? "Recover" : "Restore",
            blocked: lack("manage"),
            onClick: () => collection ? askToRecover(collection, snapshot) : askToRestore(snapshot)
          }
        ),
        /* @__PURE__ */ a4(Button, { kind: "quiet", icon: "trash", label: "Delete", blocked: unwritable, onClick: () => remove(snapshot.name) })
      ] })
    ] }, snapshot.name);
    return /* @__PURE__ */ a4(
      Card,
      {
        title,
        tools: /* @__PURE__ */ a4($, { children: [
          children,
          /* @__PURE__ */ a4(Button, { kind: "primary", icon: "plus", blocked: unwritable, isBusy: making.isBusy, onClick: make, children: collection ? "Make a snapshot" : "Make a backup" })
        ] }),
        children: [
          making.isBusy && /* @__PURE__ */ a4("div", { class: "working", children: /* @__PURE__ */ a4(Meter, { label: "The snapshot is being made" }) }),
          /* @__PURE__ */ a4(Notice, { children: making.error }),
          unreadable ? /* @__PURE__ */ a4(Empty, { icon: "key", title: "This key cannot see these snapshots", text: unreadable }) : /* @__PURE__ */ a4(Await, { of: list, children: () => shown.length === 0 ? /* @__PURE__ */ a4(Empty, { icon: "snapshots", title: "No snapshots yet", text: about }) : /* @__PURE__ */ a4(Table, { heads: ["File", "~Made", ">Size", ""], children: shown.map(row) }) }),
          pager
        ]
      }
    );
  }

  // pages/snapshots/page.tsx
  function CollectionSnapshots({ collection }) {
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(
        SnapshotList,
        {
          collection,
          title: "Snapshots",
          about: "Make one as a backup, or to move the collection. Qdrant reads the same files.",
          children: /* @__PURE__ */ a4(UploadButton, { into: collection.realName, onDone: collection.reload })
        }
      ),
      /* @__PURE__ */ a4("p", { class: "muted", children: "In a cluster, a snapshot has only the shards of the peer that made it." })
    ] });
  }
  function Snapshots() {
    const names = useLoad(collectionNames, []), [text2, setText] = s2("");
    const { shown, pager } = usePages(
      (names.data ?? []).filter((name) => contains(name, text2)),
      12
    );
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(PageHead, { title: "Snapshots", about: "Backups in Qdrant's own format", children: /* @__PURE__ */ a4(UploadButton, {}) }),
      /* @__PURE__ */ a4(Card, { title: "Of one collection", tools: /* @__PURE__ */ a4(Finder, { label: "Find a collection", value: text2, onChange: setText }), children: [
        /* @__PURE__ */ a4(Await, { of: names, children: () => /* @__PURE__ */ a4("nav", { class: "body menu columns", "aria-label": "Collections", children: [
          shown.map((name) => /* @__PURE__ */ a4("a", { href: collectionLink(name, "snapshots"), children: [
            /* @__PURE__ */ a4(Icon, { name: "collections" }),
            /* @__PURE__ */ a4(Name, { children: name })
          ] }, name)),
          shown.length === 0 && /* @__PURE__ */ a4("p", { class: "muted", children: "No collection was found." })
        ] }) }),
        pager
      ] }),
      /* @__PURE__ */ a4(
        SnapshotList,
        {
          title: "Backups",
          about: "One file holds all collections and aliases of all peers, as they were at one moment.",
          children: /* @__PURE__ */ a4(BackupUploadButton, {})
        }
      )
    ] });
  }

  // pages/collection_tabs.tsx
  var TABS = [
    ["points", "Points", Points],
    ["search", "Search", Search],
    ["indexes", "Indexes", Indexes],
    ["map", "Map", MapPage],
    ["snapshots", "Snapshots", CollectionSnapshots],
    ["settings", "Settings", Settings]
  ];
  async function loadCollection(name, signal) {
    const path = pathOf(name);
    const [info, { aliases }] = await Promise.all([
      get(path, signal),
      get("/aliases", signal)
    ]);
    const hasKeys = info.config.params.sharding_method === "custom";
    const { shard_keys = [] } = hasKeys ? await get(`${path}/shards`, signal) : {};
    const realName = aliases.find((alias) => alias.alias_name === name)?.collection_name ?? name;
    return { name, realName, path, info, shardKeys: shard_keys.map(({ key }) => key) };
  }
  function Summary({ collection: { name, realName, info } }) {
    const { shard_number, replication_factor, sharding_method } = info.config.params;
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(Status, { info }),
      info.config.strict_mode_config?.enabled && /* @__PURE__ */ a4(Badge, { tone: "accent", children: "Strict mode" }),
      info.attached_table && /* @__PURE__ */ a4(Badge, { tone: "accent", title: "SQL changes its columns and indexes", children: [
        "Table ",
        /* @__PURE__ */ a4(Name, { children: info.attached_table })
      ] }),
      name !== realName && /* @__PURE__ */ a4("span", { children: [
        "Alias of ",
        /* @__PURE__ */ a4("bdi", { children: realName })
      ] }),
      /* @__PURE__ */ a4("span", { children: plural(info.points_count, "point") }),
      /* @__PURE__ */ a4(VectorSummary, { info }),
      /* @__PURE__ */ a4("span", { children: sharding_method === "custom" ? "Shard keys" : plural(shard_number, "shard") }),
      replication_factor > 1 && /* @__PURE__ */ a4("span", { children: [
        replication_factor,
        " replicas"
      ] })
    ] });
  }
  function CollectionPage({ name, tab }) {
    const loaded = useLoad(
      (signal) => loadCollection(name, signal),
      [name],
      ({ info }) => info.status === "yellow" || info.status === "red" ? 3e3 : 0
    );
    const collection = loaded.data && { ...loaded.data, reload: loaded.reload };
    const tabs = TABS.filter(([id]) => id !== "snapshots" || !collection?.info.attached_table);
    const [shown, title, Page] = tabs.find(([id]) => id === tab) ?? TABS[0];
    const { filter, shard, point, of } = address.value.parameters;
    useTitle(`${title} \xB7 ${name}`);
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4("header", { class: "collection-head", children: [
        /* @__PURE__ */ a4("h1", { children: [
          /* @__PURE__ */ a4("a", { href: "#/collections", children: "Collections" }),
          /* @__PURE__ */ a4(Icon, { name: "right" }),
          /* @__PURE__ */ a4(Name, { children: name })
        ] }),
        /* @__PURE__ */ a4("p", { class: "summary", children: collection && /* @__PURE__ */ a4(Summary, { collection }) }),
        /* @__PURE__ */ a4("nav", { class: "tabs", "aria-label": "Collection", children: tabs.map(([id, label]) => /* @__PURE__ */ a4(
          "a",
          {
            href: collectionLink(name, id, { filter, shard }),
            "aria-current": id === shown ? "page" : void 0,
            children: [
              /* @__PURE__ */ a4(Icon, { name: id }),
              label
            ]
          },
          id
        )) })
      ] }),
      /* @__PURE__ */ a4(Notice, { retry: loaded.reload, children: loaded.error }),
      collection?.info.attached_table && collection.info.optimizer_status !== "ok" && /* @__PURE__ */ a4(Notice, { children: collection.info.optimizer_status.error }),
      collection ? /* @__PURE__ */ a4(Page, { collection }) : !loaded.error && /* @__PURE__ */ a4(Skeleton, { rows: 8 }),
      collection && point && /* @__PURE__ */ a4(PointDrawer, { collection, id: point, shardKey: of ?? shard }, `${point} ${of ?? shard}`)
    ] });
  }

  // pages/collections/aliases.tsx
  function AliasDialog({ name, onChange }) {
    const all = useLoad(async (signal) => (await get("/aliases", signal)).aliases, []);
    const [added, setAdded] = s2(""), [removed, setRemoved] = s2([]);
    const taken = all.data?.find((alias) => alias.alias_name === added && alias.collection_name !== name);
    const save2 = async () => {
      const actions = [
        ...removed.map((alias_name) => ({ delete_alias: { alias_name } })),
        ...added ? [{ create_alias: { collection_name: name, alias_name: added } }] : []
      ];
      await call("POST", "/collections/aliases", { actions });
      toast("The aliases are saved.");
      onChange();
    };
    const toggle = (alias, isKept) => setRemoved(isKept ? removed.filter((other) => other !== alias) : [...removed, alias]);
    return /* @__PURE__ */ a4(
      FormDialog,
      {
        title: "Aliases",
        verb: "Save",
        isDangerous: removed.length > 0 || Boolean(taken),
        disabled: !all.data || !added && removed.length === 0,
        onSubmit: save2,
        children: [
          /* @__PURE__ */ a4("p", { children: [
            "Clients can use an alias in place of ",
            /* @__PURE__ */ a4(Quoted, { children: name }),
            ". Untick one to remove it."
          ] }),
          /* @__PURE__ */ a4(Await, { of: all, rows: 1, children: (aliases) => aliases.filter((alias) => alias.collection_name === name).map(({ alias_name }) => /* @__PURE__ */ a4(
            Check,
            {
              checked: !removed.includes(alias_name),
              onChange: (isKept) => toggle(alias_name, isKept),
              children: alias_name
            },
            alias_name
          )) }),
          /* @__PURE__ */ a4(Field, { label: "New alias", children: /* @__PURE__ */ a4(Input, { value: added, onChange: setAdded }) }),
          taken && /* @__PURE__ */ a4(Notice, { tone: "warn", children: [
            "This alias now leads to ",
            /* @__PURE__ */ a4(Quoted, { children: taken.collection_name }),
            ". Saving moves its clients here."
          ] })
        ]
      }
    );
  }

  // pages/collections/create.tsx
  var FIRST = { name: "", kind: "Dense", size: "384", distance: "Cosine" };
  function settingsOf(drafts, shards, replicas) {
    const dense = drafts.filter(({ kind }) => kind !== "Sparse").map(
      ({ name, kind, size, distance }) => [
        name,
        {
          size: Number(size),
          distance,
          multivector_config: kind === "Multivector" ? { comparator: "max_sim" } : void 0
        }
      ]
    );
    const sparse = drafts.filter(({ kind }) => kind === "Sparse").map(({ name }) => [name, {}]);
    return {
      vectors: dense.length === 1 && dense[0]?.[0] === "" ? dense[0][1] : Object.fromEntries(dense),
      sparse_vectors: sparse.length > 0 ? Object.fromEntries(sparse) : void 0,
      shard_number: Number(shards) || void 0,
      replication_factor: Number(replicas) || void 0
    };
  }
  function VectorRow({ draft, onChange }) {
    const isSparse = draft.kind === "Sparse";
    return /* @__PURE__ */ a4("div", { class: "fields", children: [
      /* @__PURE__ */ a4(Field, { label: "Vector name", children: /* @__PURE__ */ a4(
        Input,
        {
          value: draft.name,
          required: isSparse,
          placeholder: isSparse ? "" : "default",
          onChange: (name) => onChange({ ...draft, name })
        }
      ) }),
      /* @__PURE__ */ a4(Field, { label: "Kind", children: /* @__PURE__ */ a4(
        Select,
        {
          value: draft.kind,
          options: ["Dense", "Multivector", "Sparse"],
          onChange: (kind) => onChange({ ...draft, kind })
        }
      ) }),
      !isSparse && /* @__PURE__ */ a4(Field, { label: "Dimensions", children: /* @__PURE__ */ a4(NumberInput, { required: true, value: draft.size, onChange: (size) => onChange({ ...draft, size }) }) }),
      !isSparse && /* @__PURE__ */ a4(Field, { label: "Distance", children: /* @__PURE__ */ a4(
        Select,
        {
          value: draft.distance,
          options: ["Cosine", "Dot", "Euclid", "Manhattan"],
          onChange: (distance) => onChange({ ...draft, distance })
        }
      ) }),
      /* @__PURE__ */ a4(Button, { kind: "quiet", icon: "close", label: "Remove this vector", onClick: () => onChange() })
    ] });
  }
  function CreateDialog() {
    const [name, setName] = s2(""), [drafts, setDrafts] = s2([FIRST]), [shards, setShards] = s2(""), [replicas, setReplicas] = s2("");
    const [json, setJson] = s2();
    const settings = settingsOf(drafts, shards, replicas);
    const create = async () => {
      if (json === void 0 && new Set(drafts.map((draft) => draft.name)).size < drafts.length)
        throw new Error("Each vector needs a name of its own.");
      await call("PUT", pathOf(name), json === void 0 ? settings : parseObject(json, "The settings"));
      toast("The collection is created.");
      go(collectionLink(name));
    };
    return /* @__PURE__ */ a4(FormDialog, { title: "New collection", kind: "broad", verb: "Create", onSubmit: create, children: [
      /* @__PURE__ */ a4(Field, { label: "Name", children: /* @__PURE__ */ a4(Input, { required: true, value: name, onChange: setName }) }),
      /* @__PURE__ */ a4(
        Segments,
        {
          label: "Settings",
          value: json === void 0 ? "Form" : "JSON",
          options: ["Form", "JSON"],
          onChange: (view) => setJson(view === "JSON" ? json ?? pretty(settings) : void 0)
        }
      ),
      json !== void 0 ? /* @__PURE__ */ a4(Editor, { label: "Settings as JSON", rows: 9, value: json, onChange: setJson }) : /* @__PURE__ */ a4($, { children: [
        drafts.map((draft, place) => /* @__PURE__ */ a4(
          VectorRow,
          {
            draft,
            onChange: (changed) => setDrafts(drafts.flatMap((old, at) => at === place ? changed ?? [] : old))
          },
          place
        )),
        /* @__PURE__ */ a4("div", { class: "row", children: [
          /* @__PURE__ */ a4(Button, { icon: "plus", onClick: () => setDrafts([...drafts, FIRST]), children: "Add a vector" }),
          drafts.length === 0 && /* @__PURE__ */ a4("span", { class: "muted", children: "The collection will hold only payloads." })
        ] }),
        /* @__PURE__ */ a4("div", { class: "fields", children: [
          /* @__PURE__ */ a4(Field, { label: "Shards", children: /* @__PURE__ */ a4(NumberInput, { value: shards, placeholder: "default", onChange: setShards }) }),
          /* @__PURE__ */ a4(Field, { label: "Replicas of each shard", children: /* @__PURE__ */ a4(NumberInput, { value: replicas, placeholder: "default", onChange: setReplicas }) })
        ] })
      ] })
    ] });
  }

  // pages/collections/sample.tsx
  var NAME = "sample_recipes";
  var DISHES = ["soup", "salad", "curry", "pie", "risotto", "stew"];
  var BASES = ["Pumpkin", "Lentil", "Mushroom", "Spinach", "Tomato", "Chicken", "Salmon", "Potato"];
  var FLAVOURS = ["ginger", "garlic", "lemon", "chili", "thyme"];
  var OCCASIONS = [
    "a cold evening",
    "a quick lunch",
    "a family dinner",
    "a picnic",
    "a day at the office",
    "guests",
    "a lazy Sunday"
  ];
  var oneHot = (choices, chosen, weight) => choices.map((choice) => choice === chosen ? weight : 0);
  function recipes() {
    const all = FLAVOURS.flatMap((flavour) => BASES.flatMap((base) => DISHES.map((dish) => ({ dish, base, flavour }))));
    return all.map(({ dish, base, flavour }, place) => {
      const minutes = 15 + place * 35 % 55, occasion = OCCASIONS[place % OCCASIONS.length];
      return {
        id: place + 1,
        vector: [
          ...oneHot(DISHES, dish, 1),
          ...oneHot(BASES, base, 0.8),
          ...oneHot(FLAVOURS, flavour, 0.5),
          minutes / 100
        ],
        payload: {
          text: `${base} ${dish} with ${flavour}. It takes ${minutes} minutes, and is good for ${occasion}.`,
          dish,
          minutes
        }
      };
    });
  }
  async function load() {
    const path = pathOf(NAME), points2 = recipes();
    await call("PUT", path, { vectors: { size: points2[0]?.vector.length, distance: "Cosine" } });
    const fields = { text: { type: "text", scoring: true }, dish: "keyword", minutes: "integer" };
    for (const [field_name, field_schema] of Object.entries(fields))
      await call("PUT", `${path}/index?wait=true`, { field_name, field_schema });
    await call("PUT", `${path}/points?wait=true`, { points: points2 });
    go(collectionLink(NAME));
  }
  var SampleButton = () => /* @__PURE__ */ a4(Button, { icon: "play", blocked: lack("manage"), onClick: load, children: "Load sample data" });

  // pages/collections/page.tsx
  var PAGE2 = 20;
  async function loadList(signal) {
    const [names, answer] = await Promise.all([collectionNames(signal), get("/aliases", signal)]);
    const aliases = /* @__PURE__ */ new Map();
    for (const { alias_name, collection_name } of answer.aliases)
      aliases.set(collection_name, [...aliases.get(collection_name) ?? [], alias_name]);
    return names.map((name) => ({ name, aliases: aliases.get(name) ?? [] }));
  }
  async function loadFigures(name, signal) {
    const [info, { replicas }] = await Promise.all([
      get(pathOf(name), signal),
      get(`${pathOf(name)}/inspect/indexes`, signal).catch((error) => {
        if (error instanceof ApiError && error.status === 403) return { replicas: [] };
        throw error;
      })
    ]);
    const indexes = replicas.flatMap((replica) => replica.indexes);
    const pendingByShard = /* @__PURE__ */ new Map();
    for (const { shard_id, indexes: indexes2 } of replicas)
      pendingByShard.set(
        shard_id,
        Math.max(pendingByShard.get(shard_id) ?? 0, ...indexes2.map((index) => index.pending_rows ?? 0))
      );
    return {
      info,
      hasSizes: replicas.length > 0 || !info.attached_table,
      size: sum(replicas.map((replica) => replica.table_bytes)) + sum(indexes.map((index) => index.bytes)),
      pending: sum([...pendingByShard.values()])
    };
  }
  function Row2({
    name,
    aliases,
    round: round2,
    onChange
  }) {
    const { data, error } = useLoad(
      (signal) => loadFigures(name, signal),
      [round2],
      ({ info }) => info.status === "yellow" ? 3e3 : 0
    );
    const remove = () => confirm({
      title: "Delete the collection?",
      verb: "Delete",
      word: "delete",
      text: /* @__PURE__ */ a4($, { children: [
        "This deletes ",
        /* @__PURE__ */ a4(Quoted, { children: name }),
        " with ",
        data ? plural(data.info.points_count, "point") : "its points",
        " and its aliases. It cannot be undone."
      ] }),
      action: async () => {
        await call("DELETE", pathOf(name));
        toast("The collection is deleted.");
        onChange();
      }
    });
    return /* @__PURE__ */ a4("tr", { children: [
      /* @__PURE__ */ a4("td", { class: "main", children: /* @__PURE__ */ a4("div", { class: "line", children: [
        /* @__PURE__ */ a4("a", { class: "strong", href: collectionLink(name), children: /* @__PURE__ */ a4(Name, { children: name }) }),
        data?.info.attached_table && /* @__PURE__ */ a4(Badge, { title: data.info.attached_table, children: "Table" }),
        aliases[0] && /* @__PURE__ */ a4(Badge, { title: `Aliases: ${aliases.join(", ")}`, children: [
          /* @__PURE__ */ a4(Name, { children: aliases[0] }),
          aliases.length > 1 && `+${aliases.length - 1}`
        ] })
      ] }) }),
      /* @__PURE__ */ a4("td", { children: error ? /* @__PURE__ */ a4(Badge, { tone: "bad", title: error, children: "Unavailable" }) : data ? /* @__PURE__ */ a4(Status, { info: data.info }) : /* @__PURE__ */ a4("i", { class: "pending", "aria-busy": "true" }) }),
      /* @__PURE__ */ a4("td", { class: "number wide", children: data && count(data.info.points_count) }),
      /* @__PURE__ */ a4("td", { class: "wide muted", children: data && /* @__PURE__ */ a4(VectorSummary, { info: data.info }) }),
      /* @__PURE__ */ a4("td", { class: "number wide", children: data?.hasSizes && bytes(data.size) }),
      /* @__PURE__ */ a4("td", { class: "number wide", children: data?.hasSizes && count(data.pending) }),
      /* @__PURE__ */ a4("td", { class: "actions", children: [
        /* @__PURE__ */ a4(
          Button,
          {
            kind: "quiet",
            icon: "alias",
            label: "Aliases",
            blocked: lack("manage"),
            onClick: () => open(/* @__PURE__ */ a4(AliasDialog, { name, onChange }))
          }
        ),
        !data?.info.attached_table && /* @__PURE__ */ a4(Button, { kind: "quiet", icon: "trash", label: "Delete", blocked: lack("manage"), onClick: remove })
      ] })
    ] });
  }
  function Collections() {
    const [round2, setRound] = s2(0), [typed, setTyped] = s2(""), [text2, setText] = s2("");
    const list = useLoad(loadList, [round2]);
    const { shown, pager, rewind } = usePages(
      (list.data ?? []).filter(({ name, aliases }) => [name, ...aliases].some((word) => contains(word, text2))),
      PAGE2
    );
    y2(() => {
      if (typed === text2) return;
      const timer = setTimeout(() => {
        setText(typed);
        rewind();
      }, 150);
      return () => clearTimeout(timer);
    }, [typed]);
    const refresh = () => setRound((old) => old + 1);
    const starters = /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(UploadButton, {}),
      /* @__PURE__ */ a4(Button, { kind: "primary", icon: "plus", blocked: lack("manage"), onClick: () => open(/* @__PURE__ */ a4(CreateDialog, {})), children: "New collection" })
    ] });
    const isEmpty = list.data?.length === 0;
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4(
        PageHead,
        {
          title: "Collections",
          about: list.data && (isEmpty ? "Points and their vectors live here" : plural(list.data.length, "collection")),
          children: !isEmpty && starters
        }
      ),
      /* @__PURE__ */ a4(
        Card,
        {
          tools: !isEmpty && /* @__PURE__ */ a4($, { children: [
            /* @__PURE__ */ a4(Finder, { label: "Find a collection or alias", value: typed, onChange: setTyped }),
            /* @__PURE__ */ a4("span", { class: "grow" }),
            /* @__PURE__ */ a4(Button, { icon: "refresh", label: "Refresh", onClick: refresh })
          ] }),
          children: [
            /* @__PURE__ */ a4(Await, { of: list, rows: 5, children: () => isEmpty ? /* @__PURE__ */ a4(
              Empty,
              {
                icon: "collections",
                title: "No collections yet",
                text: "Create one, or bring one over from Qdrant with its snapshot file.",
                children: [
                  /* @__PURE__ */ a4(SampleButton, {}),
                  starters
                ]
              }
            ) : shown.length === 0 ? /* @__PURE__ */ a4(Empty, { icon: "search", title: "No collection has that name", text: "Try a shorter part of the name." }) : /* @__PURE__ */ a4("div", { class: "collections", children: /* @__PURE__ */ a4(Table, { heads: ["Name", "Status", "~>Points", "~Vectors", "~>Size", "~>Pending", ""], children: shown.map((entry) => /* @__PURE__ */ a4(Row2, { ...entry, round: round2, onChange: list.reload }, entry.name)) }) }) }),
            pager
          ]
        }
      )
    ] });
  }

  // pages/jump.tsx
  var SCREENS = ["collections", "snapshots", "console", "node", "cluster"].map(
    (id) => ({ icon: id, name: id.replace(/./, (first) => first.toUpperCase()), href: link([id]) })
  );
  var SHOWN2 = 9;
  function Jump() {
    const names = useLoad(collectionNames, []);
    const [text2, setText] = s2(""), [chosen, setChosen] = s2(0);
    const collections = (names.data ?? []).filter((name) => contains(name, text2)).slice(0, SHOWN2).map((name) => ({ icon: "points", name, href: collectionLink(name) }));
    const places = [...SCREENS.filter(({ name }) => contains(name, text2)), ...collections].slice(0, SHOWN2);
    const steer = (event) => {
      const step = { ArrowDown: 1, ArrowUp: places.length - 1 }[event.key];
      if (step === void 0 || places.length === 0) return;
      event.preventDefault();
      setChosen((chosen + step) % places.length);
    };
    const submit = (event) => {
      event.preventDefault();
      const place = places[chosen];
      if (!place) return;
      closeDialog();
      go(place.href);
    };
    return /* @__PURE__ */ a4(Dialog, { title: "Go to", onClose: closeDialog, children: /* @__PURE__ */ a4("form", { class: "body stack", onKeyDown: steer, onSubmit: submit, children: [
      /* @__PURE__ */ a4(
        Finder,
        {
          label: "Screen or collection",
          value: text2,
          onChange: (value) => {
            setText(value);
            setChosen(0);
          }
        }
      ),
      /* @__PURE__ */ a4(Notice, { children: names.error }),
      /* @__PURE__ */ a4("nav", { class: "menu places", children: [
        places.map(({ icon, name, href }, place) => /* @__PURE__ */ a4("a", { href, "aria-current": place === chosen, onClick: closeDialog, children: [
          /* @__PURE__ */ a4(Icon, { name: icon }),
          /* @__PURE__ */ a4(Name, { children: name })
        ] }, href)),
        places.length === 0 && /* @__PURE__ */ a4("p", { class: "muted", children: "Nothing has that name." })
      ] })
    ] }) });
  }

  // pages/sign_in.tsx
  function signOut() {
    for (const name of Object.keys(sessionStorage)) if (name.startsWith(STORAGE_PREFIX)) sessionStorage.removeItem(name);
    location.reload();
  }
  function SignIn() {
    const field = _2(null), action = useAction();
    useTitle("Sign in");
    y2(() => {
      closeDialog();
      field.current?.focus();
    }, []);
    const submit = (event) => {
      event.preventDefault();
      action.run(async () => {
        const key = field.current?.value.trim() ?? "";
        if (/[^ -~]/.test(key)) throw new Error("A browser can only send keys of ASCII characters.");
        apiKey.value = key;
        await get("/issues");
        refusal.value = void 0;
      });
    };
    return /* @__PURE__ */ a4("main", { class: "sign-in", children: /* @__PURE__ */ a4("form", { class: "card stack", onSubmit: submit, children: [
      /* @__PURE__ */ a4("img", { src: "icon.svg", alt: "", width: 40, height: 40 }),
      /* @__PURE__ */ a4("div", { children: [
        /* @__PURE__ */ a4("h1", { children: "Sign in to vecext" }),
        /* @__PURE__ */ a4("p", { class: "muted", children: "This server needs an API key or a token." })
      ] }),
      /* @__PURE__ */ a4(Field, { label: "API key or token", hint: "This tab keeps it until you close the tab.", children: /* @__PURE__ */ a4("input", { ref: field, type: "password", autocomplete: "off", required: true }) }),
      /* @__PURE__ */ a4(Notice, { children: action.error ?? (apiKey.value && !action.isBusy && refusal.value) }),
      /* @__PURE__ */ a4(Button, { submits: true, kind: "primary", isBusy: action.isBusy, children: "Sign in" })
    ] }) });
  }

  // main.tsx
  var SECTIONS = [
    ["collections", "Collections", Collections],
    ["snapshots", "Snapshots", Snapshots],
    ["console", "Console", Console],
    ["node", "Node", Node],
    ["cluster", "Cluster", Cluster]
  ];
  function Screen() {
    const [section = "collections", name, tab = "points"] = address.value.parts;
    const [error, retry] = b();
    y2(() => {
      if (error) retry();
      scrollTo(0, 0);
    }, [section, name, tab]);
    if (error) return /* @__PURE__ */ a4(Notice, { retry, children: [
      "This screen could not be drawn: ",
      messageOf(error)
    ] });
    if (section === "collections" && name) return /* @__PURE__ */ a4(CollectionPage, { name, tab }, name);
    const Page = SECTIONS.find(([id]) => id === section)?.[2];
    return Page ? /* @__PURE__ */ a4(Page, {}) : /* @__PURE__ */ a4(Empty, { icon: "search", title: "There is no such page", text: "Check the address, or choose a screen from the menu." });
  }
  function Sidebar() {
    const [section = "collections"] = address.value.parts;
    return /* @__PURE__ */ a4("aside", { class: "sidebar", children: [
      /* @__PURE__ */ a4("a", { class: "brand", href: "#/", children: [
        /* @__PURE__ */ a4("img", { src: "icon.svg", alt: "", width: 26, height: 26 }),
        "vecext"
      ] }),
      /* @__PURE__ */ a4("button", { type: "button", class: "jump", "aria-label": "Go to", onClick: () => open(/* @__PURE__ */ a4(Jump, {})), children: [
        /* @__PURE__ */ a4(Icon, { name: "search" }),
        /* @__PURE__ */ a4("span", { children: "Go to" }),
        /* @__PURE__ */ a4("kbd", { children: "Ctrl K" })
      ] }),
      /* @__PURE__ */ a4("nav", { "aria-label": "Screens", children: SECTIONS.map(([id, label]) => /* @__PURE__ */ a4("a", { href: link([id]), "aria-current": id === section ? "page" : void 0, children: [
        /* @__PURE__ */ a4(Icon, { name: id }),
        label
      ] }, id)) }),
      /* @__PURE__ */ a4("div", { class: "session", children: [
        apiKey.value && /* @__PURE__ */ a4(Button, { kind: "quiet", icon: "key", label: "Forget the key", onClick: signOut, children: accessLabel() }),
        /* @__PURE__ */ a4(Button, { kind: "quiet", icon: "theme", label: "Switch the theme", onClick: switchTheme, children: theme.value === "dark" ? "Dark" : "Light" })
      ] })
    ] });
  }
  function Frame() {
    const access2 = useLoad(() => learnAccess().then(() => true), []);
    return /* @__PURE__ */ a4($, { children: [
      /* @__PURE__ */ a4("button", { type: "button", class: "button skip", onClick: () => document.querySelector("main")?.focus(), children: "Skip to the content" }),
      /* @__PURE__ */ a4(Sidebar, {}),
      /* @__PURE__ */ a4("main", { tabIndex: -1, children: /* @__PURE__ */ a4(Await, { of: access2, children: () => /* @__PURE__ */ a4(Screen, {}) }) }),
      /* @__PURE__ */ a4(Dialogs, {})
    ] });
  }
  var App = () => /* @__PURE__ */ a4($, { children: [
    refusal.value === void 0 ? /* @__PURE__ */ a4(Frame, {}) : /* @__PURE__ */ a4(SignIn, {}),
    /* @__PURE__ */ a4(Toasts, {})
  ] });
  addEventListener("popstate", closeDialog);
  addEventListener("keydown", (event) => {
    if (document.querySelector("dialog[open]") || refusal.value !== void 0) return;
    const finder = document.querySelector(".finder input");
    if (event.key === "k" && (event.ctrlKey || event.metaKey)) open(/* @__PURE__ */ a4(Jump, {}));
    else if (event.key === "/" && finder && !document.activeElement?.matches("input, textarea, select")) finder.focus();
    else return;
    event.preventDefault();
  });
  J(/* @__PURE__ */ a4(App, {}), document.body);
})();
