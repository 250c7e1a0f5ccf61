import{e as r,f as m,g as p}from"./chunk-QNA2QOUO.js";import"./chunk-JU5MXKBK.js";import"./chunk-UD3UIALJ.js";export{m as OpenNote,p as Users,r as useRoles};
