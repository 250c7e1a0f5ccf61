import{a as r,b as m}from"./chunk-RHPSV3QT.js";import"./chunk-ZKMEZIEU.js";import"./chunk-UTNBIUFV.js";import"./chunk-RXQSXSEH.js";import"./chunk-VVUXM4AF.js";export{m as Audit,r as search};
