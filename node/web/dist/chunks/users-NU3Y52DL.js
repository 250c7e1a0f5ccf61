import{c as r,d as m,e as p,f as t,g as e}from"./chunk-65BTZAUW.js";import"./chunk-FEQWXS7Q.js";import"./chunk-M4XXTFEK.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
