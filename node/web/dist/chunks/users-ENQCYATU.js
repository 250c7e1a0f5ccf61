import{c as r,d as m,e as p,f as t,g as e}from"./chunk-UZLRLEP7.js";import"./chunk-IVSZNMAW.js";import"./chunk-JOPETENZ.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
