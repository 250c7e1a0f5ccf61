import{c as r,d as m,e as p,f as t,g as e}from"./chunk-DRIWCTKB.js";import"./chunk-XM4T2LRE.js";import"./chunk-MARRB5DK.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
