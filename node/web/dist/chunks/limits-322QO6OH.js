import{b as r,c as m,d as p,e as t,f as e}from"./chunk-ZHBX36O7.js";import"./chunk-UD3UIALJ.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
